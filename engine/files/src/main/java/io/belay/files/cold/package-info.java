/**
 * Backs up markets to an object store, and rebuilds journals from it. Writers derive their progress from the names of the stored
 * objects and keep no other cursor. So no state is transferred when a market changes owner, and a writer that is late, or that
 * writes an abandoned history, does no harm.
 * <p>
 * Start reading at {@link io.belay.files.cold.ColdMarketWriter}, which uploads one market.
 * {@link io.belay.files.cold.ColdHistory} finds the live history among the objects, and {@link io.belay.files.cold.MarketPlan}
 * plans the rebuild of a market. Callers pass in the time for all scheduling decisions, so these classes also run in the
 * simulator.
 */
@Internal
package io.belay.files.cold;

import io.belay.support.api.Internal;
