/** Presents and compares results: the HTML report, histogram files, merging of runs, and regression checks. */
package io.belay.bench.report;
