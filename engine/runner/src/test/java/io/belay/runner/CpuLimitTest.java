package io.belay.runner;

import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class CpuLimitTest
{
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "Cpus_allowed: ffffffff,ffffffff | 2 | false",
        "Cpus_allowed: 1 | 1 | false",
        "Cpus_allowed: unknown | 2 | false",
        "Cpus_allowed_list: 0-1 | 2 | false",
        "Cpus_allowed: 3 | 2 | true",
        "Cpus_allowed: 00000001,80000000 | 2 | true"})
    void shouldAllowYieldingOnlyWithSeveralCpusAndNoQuota(final String line, final int processors, final boolean isAllowed)
    {
        assertEquals(isAllowed, CpuLimit.allowsYielding(List.of("Name: java", line), processors));
    }
}
