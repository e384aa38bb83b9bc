using System.Diagnostics;
using System.Globalization;
using System.Text;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Samples in a separate time range that only this class queries, so that it knows when a corrupt block is first read.</summary>
internal sealed class ColdBlock(ClusterHarness cluster)
{
    private const long FirstSecond = 1_600_000_000;
    private const int SeriesCount = 50;
    private const int SamplesPerSeries = 200;
    private const string CountQuery = "sum(count_over_time(cold[1h]) + 0 * sum_over_time(cold[1h]))"; // the sum forces every chunk to be decoded

    /// <summary>Writes the samples, with values that do not compress.</summary>
    public async Task WriteAsync(Random random)
    {
        var lines = new StringBuilder();
        for (int i = 0; i < SeriesCount * SamplesPerSeries; i++)
        {
            lines.Append(CultureInfo.InvariantCulture, $"cold,i={i % SeriesCount} value={random.NextDouble()} {FirstSecond + (i / SeriesCount)}000000000\n");
        }

        Assert.That(await cluster.Servers[1].WriteAsync(lines.ToString()), Is.EqualTo(204));
    }

    /// <summary>Flushes the samples to a block on a running server, unless they are in one already.</summary>
    public async Task FlushAsync(int number)
    {
        if (BlocksOf(number).Length == 0)
        {
            await cluster.AdminAsync(number, "tsdb/compact");
        }
    }

    /// <summary>Corrupts the blocks that contain these samples. The server must be stopped.</summary>
    public void Corrupt(int number)
    {
        string[] blocks = BlocksOf(number);
        Assert.That(blocks, Is.Not.Empty, $"blocks of the cold samples at server {number}");
        Array.ForEach(blocks, DataDirectoryFaults.CorruptChunks);
    }

    /// <summary>Reads until a server returns all samples without a warning, and fails if it returns fewer without one.</summary>
    /// <returns>The time since the first refused or incomplete response; null if there was none.</returns>
    public async Task<TimeSpan?> ReadUntilCompleteAsync(int number)
    {
        long? firstRead = null;
        await Eventually.HoldsAsync(IsCompleteAsync, TimeSpan.FromMinutes(2), () => $"Server {number} did not repair its block.\n{cluster.Describe()}");
        return firstRead is { } start ? Stopwatch.GetElapsedTime(start) : null;

        async Task<bool> IsCompleteAsync()
        {
            long started = Stopwatch.GetTimestamp();
            try
            {
                QueryResponse response = await QueryResponse.GetAsync(cluster.Servers[number], CountQuery, FirstSecond + SamplesPerSeries);
                if (response.Number != SeriesCount * SamplesPerSeries)
                {
                    firstRead ??= started;
                    Assert.That(
                        response.HasWarnings, Is.True, () => $"Server {number} has {response.Number} cold samples and no warning.\n{cluster.Describe()}");
                }

                return !response.HasWarnings;
            }
            catch (HttpRequestException error) when (error.StatusCode == System.Net.HttpStatusCode.UnprocessableEntity)
            {
                firstRead ??= started; // the query needs the corrupt block
                return false;
            }
            catch (HttpRequestException)
            {
                return false; // during a full resync
            }
        }
    }

    // meta.json has the time of a block's first sample.
    private string[] BlocksOf(int number) =>
    [
        .. Directory.GetDirectories(Path.Combine(cluster.DataDirectoryOf(number), "blocks")).Where(block =>
            File.Exists(Path.Combine(block, "meta.json"))
            && File.ReadAllText(Path.Combine(block, "meta.json")).Contains($"{FirstSecond}000", StringComparison.Ordinal)),
    ];
}
