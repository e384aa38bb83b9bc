using System.Text;

namespace Tsdb.InfluxQL.Tests;

/// <summary>Line protocol for property tests.</summary>
internal static class RandomLines
{
    /// <summary>Returns series of the measurement <c>m</c> that start and end at different times, with gaps and missing fields.</summary>
    public static string Of(Random random, int maxPerSeries, int hosts = 4)
    {
        var lines = new StringBuilder();
        for (int host = 0; host < hosts; host++)
        {
            for (int left = random.Next(1, maxPerSeries), time = random.Next(20_000); left > 0; left--, time += random.Next(20) == 0 ? random.Next(3000) : 10)
            {
                string[] fields = [$"f={random.Next(100)}", $"i={random.Next(100)}i", $"s=\"v{random.Next(5)}\""];
                random.Shuffle(fields);
                lines.Append($"m,h=h{host} {string.Join(',', fields.Take(random.Next(1, 4)))} {time}\n");
            }
        }

        return lines.ToString();
    }
}
