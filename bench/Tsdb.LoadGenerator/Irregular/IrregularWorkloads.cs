namespace Tsdb.LoadGenerator.Irregular;

/// <summary>Synthetic line protocol with irregular timestamps. The lines depend only on the scale and the seed, and end before 2026.</summary>
/// <param name="lines">Receives the lines.</param>
/// <param name="scale">The length of the history: 1 is a day of ticks or events, or five years of home sensors.</param>
/// <param name="seed">Seeds the values and times.</param>
internal sealed class IrregularWorkloads(LineBatches lines, double scale, int seed)
{
    /// <summary>2026-01-01T00:00:00Z in Unix seconds.</summary>
    public const long EndSeconds = 1_767_225_600;

    private const long SecondNs = 1_000_000_000;
    private const long DayNs = 86_400 * SecondNs;
    private const long EndNs = EndSeconds * SecondNs;
    private const int Symbols = 500;
    private const int Sensors = 100;
    private const int Hosts = 40;

    private static readonly int[] PriceSteps = [-2, -1, 0, 0, 0, 1, 2];
    private static readonly int[] Failures = [404, 500, 503];

    private readonly Random _random = new(seed);

    /// <summary>3 M trades a day, in time order. The n-th symbol is traded 1/n as often as the first.</summary>
    public void WriteTicks()
    {
        double[] popularity = new double[Symbols]; // cumulative
        int[] cents = new int[Symbols];
        for (int i = 0; i < Symbols; i++)
        {
            popularity[i] = (i == 0 ? 0 : popularity[i - 1]) + (1.0 / (i + 1));
            cents[i] = _random.Next(2_000, 90_000);
        }

        foreach (long timeNs in Arrivals(DayNs, 3_000_000, unitNs: 1))
        {
            int found = Array.BinarySearch(popularity, _random.NextDouble() * popularity[^1]);
            int symbol = found < 0 ? ~found : found;
            cents[symbol] = Math.Max(100, cents[symbol] + Pick(PriceSteps));
            (string side, long size, long id) = (Chance(0.5) ? "buy" : "sell", 10 * Pareto(1.2), 9_000_000 + lines.Count);
            lines.Add($"trades,side={side},symbol=S{symbol:D3} price={cents[symbol] / 100.0},size={size}i,id={id}i {timeNs}");
        }
    }

    /// <summary>Switches, meters and thermometers with 30,000 readings each in five years, one sensor after another, as a migration sends them.</summary>
    public void WriteHome()
    {
        for (int sensor = 0; sensor < Sensors; sensor++)
        {
            double energy = 0;
            foreach (long timeNs in Arrivals(5 * 365 * DayNs, 30_000, unitNs: 1_000))
            {
                if (sensor % 4 == 0)
                {
                    (int value, string state) = Chance(0.5) ? (1, "on") : (0, "off");
                    lines.Add($"state,domain=switch,entity_id=e{sensor} value={value},state=\"{state}\",friendly_name=\"Switch {sensor}\" {timeNs}");
                }
                else if (sensor % 4 == 1)
                {
                    energy += _random.NextDouble();
                    lines.Add($"kWh,domain=sensor,entity_id=e{sensor} value={energy:F3},friendly_name=\"Meter {sensor}\" {timeNs}");
                }
                else
                {
                    double celsius = 15 + (8 * Math.Sin(Math.Tau * timeNs / (365 * DayNs))) + _random.NextDouble();
                    lines.Add($"degC,domain=sensor,entity_id=e{sensor} value={celsius:F1},friendly_name=\"Room {sensor}\" {timeNs}");
                }
            }
        }
    }

    /// <summary>2 M requests a day, up to 2 s out of order, each with a path that repeats and a trace ID that does not.</summary>
    public void WriteEvents()
    {
        foreach (long arrivalNs in Arrivals(DayNs, 2_000_000, unitNs: 1))
        {
            (int host, string method, int status) = (_random.Next(Hosts), Chance(0.8) ? "GET" : "POST", Chance(0.97) ? 200 : Pick(Failures));
            (double ms, long item) = (Math.Exp(3 + Normal()), Pareto(0.7) % 5_000);
            (long trace, long timeNs) = (_random.NextInt64(long.MinValue, long.MaxValue), arrivalNs - _random.NextInt64(2 * SecondNs));
            lines.Add($"requests,host=h{host},method={method} ms={ms:F2},status={status}i,path=\"/api/items/{item}\",trace=\"{trace:x16}\" {timeNs}");
        }
    }

    /// <summary>The <see cref="PodHistory"/>: 10.8 M lines a month.</summary>
    public void WriteMonth() => new PodHistory(seed).Write(lines, scale);

    /// <summary>A minute of 20 devices that report every second, and leave the timestamp to the server.</summary>
    public void WriteTrickle()
    {
        for (int i = 0; i < 20 * 60; i++)
        {
            lines.Add($"air,sensor=s{i % 20},floor=f{i % 4} celsius={_random.Next(190, 230) / 10.0},co2={_random.Next(600, 640)}i");
        }
    }

    // A Poisson process over the history, with distinct times.
    private IEnumerable<long> Arrivals(long periodNs, int perPeriod, long unitNs)
    {
        double meanUnits = (double)periodNs / perPeriod / unitNs;
        long timeNs = EndNs - ((long)(periodNs * scale / unitNs) * unitNs);
        while ((timeNs += (1 + (long)(meanUnits * Exponential())) * unitNs) < EndNs)
        {
            yield return timeNs;
        }
    }

    private bool Chance(double probability) => _random.NextDouble() < probability;

    private int Pick(int[] choices) => choices[_random.Next(choices.Length)];

    private double Exponential() => -Math.Log(1 - _random.NextDouble());

    private long Pareto(double shape) => (long)Math.Exp(Exponential() / shape);

    private double Normal() => Math.Sqrt(2 * Exponential()) * Math.Cos(Math.Tau * _random.NextDouble()); // Box and Muller, 1958
}
