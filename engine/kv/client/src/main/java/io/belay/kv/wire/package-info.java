/** Code shared by store clients and replicas. Not part of the public API. */
package io.belay.kv.wire;
