namespace Tsdb.Library;

/// <summary>What one of 200 pumps reports every 10 s: two rounded values, one at full precision, a counter and a state.</summary>
internal sealed record Reading([property: TsdbTag] string Pump, DateTimeOffset Time, double Level, double Power, double Speed, long Starts, string Mode)
{
    public const int PumpCount = 200;

    private const long FirstMs = 1_772_323_200_000;
    private const int IntervalMs = 10_000;

    private static readonly string[] Pumps = [.. Enumerable.Range(0, PumpCount).Select(number => $"pump-{number}")];

    /// <summary>Returns the reading at a position of an endless sequence in time order.</summary>
    public static Reading At(int index)
    {
        (int round, int pump) = Math.DivRem(index, PumpCount);
        double cycle = Math.Cos((round / 360.0) + pump);
        double jitter = Math.Abs(Math.Sin(index) * 10_000 % 1);
        return new Reading(
            Pumps[pump], DateTimeOffset.FromUnixTimeMilliseconds(FirstMs + ((long)IntervalMs * round)), Level: Math.Round(12 + (4 * cycle) + jitter, 2),
            Power: Math.Round(750 + (30 * cycle) + jitter, 1), Speed: 24 + jitter, Starts: pump + (round / 3), Mode: cycle > 0.6 ? "standby" : "pumping");
    }

    /// <summary>Converts the cells of a peer's row, which has the time in Unix milliseconds.</summary>
    public static Reading Of(IReadOnlyList<object?> cells) => new(
        (string)cells[0]!, DateTimeOffset.FromUnixTimeMilliseconds((long)cells[1]!), (double)cells[2]!, (double)cells[3]!, (double)cells[4]!, (long)cells[5]!,
        (string)cells[6]!);
}
