// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"log"
	"math/rand/v2"
	"sync"

	pb "example.com/greeter/target/roster/v1"
)

// ConfigWatch passes each version of a configuration to Apply, which gets "" while there is none.
// Apply rejects a version by returning an error.
type ConfigWatch struct {
	Client *Client
	DataID string
	Apply  func(content string) error

	revision uint64
	mutex    sync.Mutex // guards the following fields, and keeps the reports in order
	to       *connection
	report   *pb.AcknowledgeConfigRequest
}

func (w *ConfigWatch) Run() error {
	return w.Client.keepConnected(w.watch)
}

// Leave tells a running rollout that the coming exit is no crash.
func (w *ConfigWatch) Leave() error {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.report == nil {
		return nil
	}
	w.report.Leaving = true
	_, err := call(w.to, pb.NewConfigClient(w.to).Acknowledge, w.report)
	return err
}

func (w *ConfigWatch) watch(ctx context.Context, to *connection) error {
	request := &pb.WatchConfigsRequest{
		Selectors: []*pb.ConfigSelector{{DataId: w.DataID}}, WatchId: rand.Uint64(), ResyncRevision: new(w.revision),
		Labels: map[string]string{"app": w.Client.app}, Process: w.Client.process,
		Decrypt: true, HandlesOutdatedLogin: true,
	}
	events, err := pb.NewConfigClient(to).Watch(ctx, request)
	for isMissing := false; err == nil; {
		var event *pb.ConfigEvent
		if event, err = events.Recv(); err != nil {
			break
		}
		isMissing = (isMissing || event.Resync) && event.Config == nil && event.Failure == nil
		switch {
		case event.Failure.GetLoginOutdated():
			err = errors.New(event.Failure.Reason)
		case event.Failure != nil:
			log.Printf("cannot read %s: %s", w.DataID, event.Failure.Reason)
		case event.Config != nil:
			err = w.onVersion(to, request, event.Config)
		case isMissing && event.Revision != 0 && !event.Unconfirmed:
			isMissing = false
			err = w.onVersion(to, request, &pb.Configuration{Removed: true})
		}
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.report = nil
	return err
}

func (w *ConfigWatch) onVersion(to *connection, watch *pb.WatchConfigsRequest, config *pb.Configuration) (err error) {
	report := &pb.AcknowledgeConfigRequest{WatchId: watch.WatchId, Key: &pb.ConfigKey{DataId: w.DataID}}
	if !config.Removed && config.Content == nil {
		request := &pb.GetConfigRequest{Key: report.Key, Labels: watch.Labels, Process: watch.Process, Decrypt: true}
		if config, err = call(to, pb.NewConfigClient(to).Get, request); err != nil {
			return err
		}
	}
	w.revision = config.Revision
	if !config.Removed {
		report.Revision = config.Revision
	}
	rejection := errors.New("the user may not decrypt its sealed values")
	if !config.LacksSecretsGrant {
		rejection = w.Apply(config.GetContent())
	}
	if rejection != nil {
		log.Printf("rejected %s: %v", w.DataID, rejection)
		report.Error = rejection.Error()
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.to, w.report = to, report
	_, err = call(to, pb.NewConfigClient(to).Acknowledge, report)
	return err
}
