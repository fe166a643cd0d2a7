/** What clients and copies of a store both need. No part of what programs are written against. */
package io.belay.kv.wire;
