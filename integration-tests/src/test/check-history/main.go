// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Checks with Porcupine that a history is linearizable. Its argument is a JSON file with an array of operations. For each
// key that fails, it prints the reason and draws the history in an HTML file beside that file. It then exits with 1.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

// A key usually takes milliseconds. Each write with an unknown outcome can double the time.
const timeout = time.Minute

// How many operations are printed before one that cannot be ordered.
const context = 4

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: check-history FILE")
	}
	var history []operation
	text, err := os.ReadFile(os.Args[1])
	if err == nil {
		err = json.Unmarshal(text, &history)
	}
	if err != nil {
		log.Fatal(err)
	}
	var keys []string
	byKey := map[string][]operation{}
	for _, op := range history {
		if byKey[op.Key] == nil {
			keys = append(keys, op.Key)
		}
		byKey[op.Key] = append(byKey[op.Key], op)
	}
	exitCode := 0
	for _, key := range keys {
		if problem := check(byKey[key], filepath.Join(filepath.Dir(os.Args[1]), key+".html")); problem != "" {
			fmt.Println(key, problem)
			exitCode = 1
		}
	}
	os.Exit(exitCode)
}

// check returns why the operations of one key are not linearizable, or "".
func check(history []operation, drawing string) string {
	result, info := porcupine.CheckOperationsVerbose(register, inRows(history), timeout)
	if result == porcupine.Ok {
		return ""
	}
	if result == porcupine.Unknown {
		return fmt.Sprintf("could not be checked within %v", timeout)
	}
	if err := porcupine.VisualizePath(register, info, drawing); err != nil {
		log.Fatal(err)
	}
	var longest []int
	for _, order := range info.PartialLinearizations()[0] {
		if len(order) > len(longest) {
			longest = order
		}
	}
	return "is not linearizable:\n" + explain(history, longest)
}

// inRows sorts the history by time, and puts operations that overlap into different rows of the drawing.
func inRows(history []operation) []porcupine.Operation {
	slices.SortStableFunc(history, func(a, b operation) int { return int(a.Call - b.Call) })
	var ends []int64
	var all []porcupine.Operation
	for _, op := range history {
		row := slices.IndexFunc(ends, func(end int64) bool { return end < op.Call })
		if row < 0 {
			row, ends = len(ends), append(ends, 0)
		}
		ends[row] = op.end()
		all = append(all, porcupine.Operation{ClientId: row, Input: op, Call: op.Call, Return: op.end()})
	}
	return all
}

// explain names the operation that the longest valid order cannot take, and the last writes of that order.
func explain(history []operation, order []int) string {
	var stuck *operation
	for i := range history {
		if !slices.Contains(order, i) && (stuck == nil || history[i].end() < stuck.end()) {
			stuck = &history[i]
		}
	}
	var lines []string
	for _, i := range order {
		if history[i].Wrote != nil && history[i].Return != nil {
			lines = append(lines, "  after: "+history[i].String())
		}
	}
	lines = lines[max(0, len(lines)-context):]
	return strings.Join(append(lines, "  impossible: "+stuck.String()), "\n")
}
