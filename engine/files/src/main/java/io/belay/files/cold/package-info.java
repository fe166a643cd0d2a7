/**
 * Writes markets into a store, and reads them back. The store's names are the cursor: nothing is handed over when a market
 * changes its owner, and a writer that is late, or of a history that was given up, does no harm.
 * <p>
 * Where to begin: {@link io.belay.files.cold.ColdMarket} writes, {@link io.belay.files.cold.ColdHistory} finds the live history
 * among the names, {@link io.belay.files.cold.MarketPlan} rebuilds. All are told the time, and run in the simulator.
 */
package io.belay.files.cold;
