using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Writes series, deletes them one by one, rewrites some of them, and tracks what was acknowledged.</summary>
internal sealed class CrashDeleter(int round)
{
    private const int SeriesCount = 120;
    private const int SamplesEach = 3;
    private const int RewrittenEvery = 3;
    private const long FirstSecond = 1_700_000_000;

    private readonly HashSet<int> _written = []; // series whose first samples were acknowledged
    private readonly HashSet<int> _rewritten = []; // series whose samples after the deletion were acknowledged
    private int _sent; // number of deletions sent

    /// <summary>The number of acknowledged deletions.</summary>
    public int Deleted { get; private set; }

    /// <summary>Deletes until no series is left, or a request fails; releases the semaphore for each acknowledged deletion.</summary>
    public async Task RunAsync(ServerProcess server, SemaphoreSlim deleted)
    {
        try
        {
            if (await server.WriteAsync(Lines(Enumerable.Range(0, SeriesCount), 0, SamplesEach)) != 204)
            {
                return;
            }

            _written.UnionWith(Enumerable.Range(0, SeriesCount));
            while (_sent < SeriesCount && await TryDeleteAsync(server, _sent++))
            {
                Deleted = _sent;
                deleted.Release();
                int series = _sent - 1;
                if (series % RewrittenEvery == 0 && await server.WriteAsync(Lines([series], SamplesEach, 1)) == 204)
                {
                    _rewritten.Add(series);
                }
            }
        }
        catch (Exception error) when (CrashLoad.IsCausedByKill(error))
        {
            // The server was killed.
        }
    }

    /// <summary>Asserts that no deleted sample exists, and that every other acknowledged sample does.</summary>
    public async Task CheckAsync(ServerProcess server)
    {
        JsonElement result = await server.QueryAsync($"doomed{{round=\"{round}\"}}[30d]", FirstSecond + 1_000_000);
        Dictionary<int, int[]> found = result.EnumerateArray().ToDictionary(
            series => int.Parse(series.GetProperty("metric").GetProperty("i").GetString()!, CultureInfo.InvariantCulture),
            series => series.GetProperty("values").EnumerateArray().Select(point => (int)(point[0].GetDouble() - FirstSecond)).ToArray());
        for (int series = 0; series < SeriesCount; series++)
        {
            int[] times = found.GetValueOrDefault(series, []);
            int first = times.Count(time => time < SamplesEach);
            string context = $"series {series} of round {round} ({Deleted} deletions acknowledged, {_sent} sent)";
            Assert.That(
                first,
                series < Deleted ? Is.Zero
                    : series < _sent || !_written.Contains(series) ? Is.Zero.Or.EqualTo(SamplesEach)
                    : Is.EqualTo(SamplesEach),
                context);
            Assert.That(times, _rewritten.Contains(series) ? Does.Contain(SamplesEach) : Is.All.LessThanOrEqualTo(SamplesEach), $"{context}; written again");
        }
    }

    private async Task<bool> TryDeleteAsync(ServerProcess server, int series)
    {
        string selector = Uri.EscapeDataString($"doomed{{round=\"{round}\",i=\"{series}\"}}");
        using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/admin/tsdb/delete_series?match[]={selector}", null);
        return response.StatusCode == HttpStatusCode.NoContent;
    }

    private string Lines(IEnumerable<int> series, int firstTime, int count)
    {
        var lines = new StringBuilder();
        foreach (int i in series)
        {
            for (int time = firstTime; time < firstTime + count; time++)
            {
                lines.Append(CultureInfo.InvariantCulture, $"doomed,round={round},i={i} value={time} {FirstSecond + time}000000000\n");
            }
        }

        return lines.ToString();
    }
}
