package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"
)

// report creates a Warning Event on the pod, if its service account may create Events. Otherwise
// only the termination message records the timeout.
func report(ctx context.Context, message string, log logFunc) {
	server, ok := inClusterAPIServer()
	if !ok {
		return
	}
	if err := server.event(ctx, message, time.Now()); err != nil {
		log("cannot create an Event:", err)
	}
}

// event creates a WaitTimedOut Event on the pod.
func (s *apiServer) event(ctx context.Context, message string, now time.Time) error {
	at := now.UTC().Format(time.RFC3339)
	body, err := json.Marshal(map[string]any{
		"apiVersion": "v1", "kind": "Event",
		"metadata": map[string]string{"generateName": s.pod + ".", "namespace": s.namespace},
		"involvedObject": map[string]string{
			"apiVersion": "v1", "kind": "Pod", "namespace": s.namespace, "name": s.pod, "uid": s.uid,
			"fieldPath": "spec.initContainers{sluice-wait}",
		},
		"type": "Warning", "reason": "WaitTimedOut", "message": message[:min(len(message), 1024)],
		"source":         map[string]string{"component": "sluice-wait"},
		"firstTimestamp": at, "lastTimestamp": at, "count": 1,
	})
	if err != nil {
		return err
	}
	response, err := s.request(ctx, http.MethodPost, "events", body)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	switch response.StatusCode {
	case http.StatusCreated:
		return nil
	case http.StatusForbidden:
		return errors.New("the pod's service account is not allowed to create Events")
	default:
		return fmt.Errorf("the API server returned %s", response.Status)
	}
}
