// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"maps"
	"math"
	"math/rand/v2"
	"sync"

	pb "example.com/greeter/target/roster/v1"
)

// InstanceList has the instances of one service.
type InstanceList struct {
	mutex           sync.Mutex
	listed          map[string]*pb.Instance
	kept            map[string]*pb.Instance // those that a server in its startup grace does not know yet
	epoch, revision uint64
	isProtected     bool
	have            *pb.Have // the last list that was complete, from which a new stream resumes
}

// Choose returns an instance for the next call, or nil if there is none.
func (l *InstanceList) Choose() (chosen *pb.Instance) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	total := 0.0
	for _, each := range merged(l.kept, l.listed) {
		if each.GetWeight() > 0 && (each.GetHealthy() || l.isProtected) {
			total += each.GetWeight()
			if rand.Float64()*total < each.GetWeight() {
				chosen = each
			}
		}
	}
	return chosen
}

func (l *InstanceList) replace(snapshot *pb.Snapshot) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.kept = changed(merged(l.kept, l.listed), snapshot.Removed, nil)
	if !snapshot.StartupGrace {
		l.kept = nil
	}
	l.listed = changed(nil, nil, snapshot.Instances)
	l.advance(snapshot.Epoch, snapshot.Revision, snapshot.Protected)
}

// apply returns false, and changes nothing, if the diff does not fit the list.
func (l *InstanceList) apply(diff *pb.Diff) bool {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	listed := changed(l.listed, diff.Removed, diff.Upserted)
	if diff.Epoch != l.epoch || diff.FromRevision != l.revision || diff.Digest != digest(listed) {
		return false
	}
	l.listed, l.kept = listed, changed(l.kept, diff.Removed, nil)
	l.advance(diff.Epoch, diff.ToRevision, diff.Protected)
	return true
}

func (l *InstanceList) advance(epoch, revision uint64, isProtected bool) {
	l.epoch, l.revision, l.isProtected = epoch, revision, isProtected
	maps.DeleteFunc(l.kept, func(key string, _ *pb.Instance) bool { return l.listed[key] != nil })
	if len(l.kept) == 0 {
		l.have = &pb.Have{Epoch: epoch, Revision: revision}
	}
}

func merged(first, second map[string]*pb.Instance) map[string]*pb.Instance {
	all := map[string]*pb.Instance{}
	maps.Copy(all, first)
	maps.Copy(all, second)
	return all
}

func changed(list map[string]*pb.Instance, removed []*pb.InstanceKey, upserted []*pb.Instance) map[string]*pb.Instance {
	result := merged(list, nil)
	for _, each := range removed {
		delete(result, key(each.Ip, each.Port, each.Cluster))
	}
	for _, each := range upserted {
		result[key(each.Ip, each.Port, each.Cluster)] = each
	}
	return result
}

// key is also how an instance's digest begins.
func key(ip string, port int32, cluster string) string {
	return fmt.Sprintf("%s\x00%d\x00%s\x00", ip, port, cluster)
}

func digest(list map[string]*pb.Instance) (sum uint64) {
	for key, each := range list {
		data := append(binary.BigEndian.AppendUint64([]byte(key), math.Float64bits(each.GetWeight())), 0)
		if each.GetHealthy() {
			data[len(data)-1] = 1
		}
		value := hash(data)
		for name, text := range each.Metadata {
			value += mix(hash([]byte(name + "\x00" + text)))
		}
		sum += mix(value)
	}
	return sum
}

func hash(data []byte) uint64 {
	hasher := fnv.New64a()
	hasher.Write(data)
	return hasher.Sum64()
}

func mix(value uint64) uint64 {
	value = (value ^ value>>33) * 0xff51afd7ed558ccd
	value = (value ^ value>>33) * 0xc4ceb9fe1a85ec53
	return value ^ value>>33
}
