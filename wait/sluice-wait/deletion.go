package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"
)

// deletionPollInterval is how often a gate checks whether its pod is being deleted.
const deletionPollInterval = 5 * time.Second

// maxPod limits the size of a pod, in bytes. etcd accepts nothing larger.
const maxPod = 4 << 20

// watch polls until the pod is being deleted and then calls gone, unless the context is done first.
// This is needed because the kubelet does not stop a pod's containers while a postStart hook runs
// (https://issues.k8s.io/113606).
func (s *apiServer) watch(ctx context.Context, every time.Duration, gone func(), log logFunc) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(every):
		}
		deleted, err := s.deleted(ctx)
		if deleted {
			log("the pod is being deleted")
			gone()
			return
		}
		if err != nil && ctx.Err() == nil {
			log("cannot determine whether the pod is being deleted:", err)
		}
	}
}

// deleted reports whether the pod has been deleted. Without permission to get pods, that shows only
// a minute after the grace period, when the token stops being accepted.
func (s *apiServer) deleted(ctx context.Context) (bool, error) {
	response, err := s.request(ctx, http.MethodGet, "pods/"+s.pod, nil)
	if err != nil {
		return false, err
	}
	defer func() { _ = response.Body.Close() }()
	switch response.StatusCode {
	case http.StatusForbidden:
		return false, nil
	case http.StatusUnauthorized, http.StatusNotFound:
		return true, nil
	case http.StatusOK:
	default:
		return false, fmt.Errorf("the API server returned %s", response.Status)
	}
	var pod struct {
		Metadata struct {
			UID               string `json:"uid"`
			DeletionTimestamp string `json:"deletionTimestamp"`
		} `json:"metadata"`
	}
	if err := json.NewDecoder(io.LimitReader(response.Body, maxPod)).Decode(&pod); err != nil {
		return false, err
	}
	return pod.Metadata.DeletionTimestamp != "" || pod.Metadata.UID != s.uid, nil
}
