using System.Globalization;
using System.Text;

namespace Tsdb.Differential.Tests.InfluxQL;

/// <summary>Generates line protocol with gaps, repeated values, and missing tags and fields.</summary>
/// <remarks>
/// The fields are <c>f</c> and <c>g</c> (floats), <c>n</c> and <c>c</c> (integers; <c>c</c> is a counter with resets), <c>s</c> and <c>b</c>. Only in
/// <c>cpu</c> do several series have points at the same time. In <c>mixed</c>, <c>n</c> is a float and <c>b</c> a string.
/// </remarks>
internal sealed class RandomPoints(Random random)
{
    /// <summary>The start of 20 minutes of <c>cpu</c>, <c>events</c>, <c>mixed</c> and <c>wide</c>.</summary>
    public static readonly DateTimeOffset Start = new(2024, 5, 14, 10, 0, 0, TimeSpan.Zero);

    /// <summary>The starts of 12 days of <c>power</c>, each with changes of daylight saving time in Europe and in Australia or America.</summary>
    public static readonly DateTimeOffset[] Seasons = [new(2024, 3, 28, 0, 0, 0, TimeSpan.Zero), new(2024, 10, 24, 0, 0, 0, TimeSpan.Zero)];

    private static readonly string[] Strings = ["ok", "ok", "warn", "Error 5", "", "a,b=c", "say \\\"hi\\\"", "größer"];

    private static readonly string[] TagSets =
        [",host=a,region=eu", ",host=a,region=us", ",host=b,region=eu", ",host=web-1", ",host=web-2,rack=r\\ 1,region=us", ""];

    private readonly StringBuilder _lines = new();

    /// <summary>Returns all lines, with nanosecond timestamps.</summary>
    public string Lines()
    {
        for (int i = 0; i < TagSets.Length; i++)
        {
            AddSeries("cpu" + TagSets[i], Times(Start, 120, TimeSpan.FromSeconds(10)));

            // The last digit of a timestamp is the number of its series. Those of the first series are often on the bound of a window.
            AddSeries("events" + TagSets[i], Times(Start, 600, TimeSpan.FromSeconds(2)).Where(_ => random.Next(10) == 0).Select(time => time + i));
            AddSeries("mixed" + TagSets[i], Times(Start, 24, TimeSpan.FromSeconds(50)).Select(time => time + i));
        }

        for (int i = 0; i < 3; i++)
        {
            AddSeries("power" + TagSets[i], Seasons.SelectMany(start => Times(start, 12 * 16, TimeSpan.FromMinutes(90))).Select(time => time + i));
            foreach (long time in Times(Start, 20, TimeSpan.FromMinutes(1)))
            {
                long value = (random.Next(2) == 0 ? 1 : -1) * ((1L << random.Next(52, 57)) + random.Next(-3, 4));
                _lines.Append(CultureInfo.InvariantCulture, $"wide{TagSets[i]} n={value}i {time + i}\n");
            }
        }

        return _lines.ToString();
    }

    private IEnumerable<long> Times(DateTimeOffset start, int count, TimeSpan step)
    {
        for (int i = random.Next(3); i < count; i += random.Next(30) == 0 ? random.Next(2, count / 5) : 1)
        {
            yield return (start + (i * step) - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        }
    }

    private void AddSeries(string key, IEnumerable<long> times)
    {
        bool isMixed = key.StartsWith("mixed", StringComparison.Ordinal);
        bool hasG = !key.Contains("host=b", StringComparison.Ordinal);
        int counter = 0;
        foreach (long time in times)
        {
            counter = random.Next(25) == 0 ? 0 : counter + random.Next(20);
            FormattableString?[] fields =
            [
                $"f={random.Next(-20_000, 100_000) / 1000.0}",
                hasG ? (FormattableString)$"g={random.Next(-4, 12) / 4.0}" : null,
                $"n={random.Next(-5, 15)}{(isMixed ? ".5" : "i")}",
                $"c={counter}i",
                $"s=\"{Strings[random.Next(Strings.Length)]}\"",
                $"b={(isMixed ? "\"yes\"" : random.Next(2) == 0 ? "true" : "false")}",
            ];
            string[] present = [.. fields.OfType<FormattableString>().Where(_ => random.Next(6) > 0).Select(FormattableString.Invariant)];
            if (present.Length > 0)
            {
                _lines.Append(CultureInfo.InvariantCulture, $"{key} {string.Join(',', present)} {time}\n");
            }
        }
    }
}
