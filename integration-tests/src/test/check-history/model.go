// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"math"

	"github.com/anishathalye/porcupine"
)

// An operation is one call about one register, such as a configuration. The value "" stands for absence.
type operation struct {
	Key string
	// For people: which call it was, and at which server.
	Label string
	// The register had this value: the result of a read, or the condition of a write.
	Saw *string
	// The register did not have this value: the condition of a rejected write.
	Missed *string
	// The register got this value.
	Wrote *string
	// Microseconds since the start of the run.
	Call int64
	// Nil if the outcome is unknown. The write may then take effect at any later time, or never.
	Return *int64
}

func (op operation) String() string {
	text := op.Label
	if op.Saw != nil {
		text += fmt.Sprintf(", saw %q", *op.Saw)
	}
	if op.Missed != nil {
		text += fmt.Sprintf(", did not find %q", *op.Missed)
	}
	if op.Wrote != nil {
		text += fmt.Sprintf(", wrote %q", *op.Wrote)
	}
	if op.Return == nil {
		return fmt.Sprintf("%s (from %d ms, outcome unknown)", text, op.Call/1000)
	}
	return fmt.Sprintf("%s (%d to %d ms)", text, op.Call/1000, *op.Return/1000)
}

// An operation without a response never ends. If it had no effect, the checker can place it after all others.
func (op operation) end() int64 {
	if op.Return == nil {
		return math.MaxInt64
	}
	return *op.Return
}

// step returns whether the operation is possible when the register has this value, and the next value.
func (op operation) step(value string) (bool, string) {
	holds := (op.Saw == nil || *op.Saw == value) && (op.Missed == nil || *op.Missed != value)
	if !holds {
		// A conditional write without a response may have been rejected.
		return op.Return == nil, value
	}
	if op.Wrote != nil {
		return true, *op.Wrote
	}
	return true, value
}

var register = porcupine.Model{
	Init: func() any { return "" },
	Step: func(value, input, _ any) (bool, any) {
		return input.(operation).step(value.(string))
	},
	DescribeOperation: func(input, _ any) string { return input.(operation).String() },
}
