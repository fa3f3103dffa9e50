package main

import (
	"net/http"
	"testing"
	"time"
)

func TestDeleted(t *testing.T) {
	for name, test := range map[string]struct {
		status  int
		answer  string
		deleted bool
		fails   bool
	}{
		"not deleted":                          {http.StatusOK, `{"metadata":{"uid":"b7e0"}}`, false, false},
		"has a deletionTimestamp":              {http.StatusOK, `{"metadata":{"uid":"b7e0","deletionTimestamp":"2026-12-18T12:00:00Z"}}`, true, false},
		"replaced by a pod with the same name": {http.StatusOK, `{"metadata":{"uid":"c8f1"}}`, true, false},
		"not found":                            {http.StatusNotFound, ``, true, false},
		"token no longer accepted":             {http.StatusUnauthorized, ``, true, false},
		"no permission to get pods":            {http.StatusForbidden, ``, false, false},
		"server error":                         {http.StatusInternalServerError, ``, false, true},
		"response is not JSON":                 {http.StatusOK, `<html>`, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			server, request, _ := fakeAPIServer(t, test.status, test.answer)
			deleted, err := server.deleted(t.Context())
			if deleted != test.deleted || (err != nil) != test.fails {
				t.Errorf("deleted: %t, %v", deleted, err)
			}
			if request.Method != http.MethodGet || request.URL.Path != "/api/v1/namespaces/kafka/pods/broker-0" {
				t.Errorf("%s %s", request.Method, request.URL.Path)
			}
		})
	}
}

func TestGateDetectsPodDeletion(t *testing.T) {
	server, _, _ := fakeAPIServer(t, http.StatusNotFound)
	gone := make(chan struct{})
	go server.watch(t.Context(), time.Millisecond, func() { close(gone) }, t.Log)
	<-gone
}
