/** JMH microbenchmarks of the components on the append path. */
package io.belay.bench.parts;
