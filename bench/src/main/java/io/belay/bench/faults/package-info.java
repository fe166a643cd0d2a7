/** {@code belay bench faults}: the log on a faulty network, beside a slow standby, and with damaged files. */
package io.belay.bench.faults;
