/** What replication knows of state machines. */
package io.belay.replication.internal.machine;
