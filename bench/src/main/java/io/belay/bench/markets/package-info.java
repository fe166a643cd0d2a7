/** {@code belay bench markets}: the cost of creating and deleting the markets of running nodes. */
package io.belay.bench.markets;
