using System.Text.Json;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Testing.Forwarding;

/// <summary>Compares all that two servers store.</summary>
public static class Exports
{
    /// <summary>Returns the sorted lines of the lossless export, each after its database and policy.</summary>
    public static async Task<List<string>> OfAsync(ITestServer server) =>
        RowsOf((await server.Client.GetStringAsync("/api/v1/export?format=lp")).TrimEnd('\n').Split('\n'));

    /// <summary>Like <see cref="OfAsync"/>, for the lines of an export.</summary>
    public static List<string> RowsOf(IEnumerable<string> export)
    {
        var lines = new List<string>();
        (string database, string policy) = ("", "");
        foreach (string line in export)
        {
            switch (line.Split(':', 2))
            {
                case ["# CONTEXT-DATABASE", var name]:
                    database = name;
                    break;
                case ["# CONTEXT-RETENTION-POLICY", var name]:
                    policy = name;
                    break;
                case [['#', ..] remark, ..] when remark != "# TSDB-SAMPLES":
                    break;
                default:
                    lines.Add($"{database}/{policy} {line}");
                    break;
            }
        }

        lines.Sort(StringComparer.Ordinal);
        return lines;
    }

    /// <summary>Returns the lines that start with a text, without their database.</summary>
    public static async Task<string[]> RowsAsync(ITestServer server, string prefix) =>
        [.. (await OfAsync(server)).Select(line => line.Split(' ', 2)[1]).Where(row => row.StartsWith(prefix, StringComparison.Ordinal))];

    /// <summary>Returns the labels that PromQL sees.</summary>
    public static async Task<string[]> SeriesAsync(ITestServer server) =>
    [
        .. (await server.Client.GetFromJsonAsync<JsonElement>("/api/v1/series?match[]={__name__=~\".%2B\"}&start=0&end=4000000000")).GetProperty("data")
            .EnumerateArray().Select(series => series.ToString()).Order(StringComparer.Ordinal),
    ];

    /// <summary>Throws unless both servers store the same lines, and at least a number of them.</summary>
    public static async Task AssertEqualAsync(ITestServer source, ITestServer target, int atLeast)
    {
        List<string> expected = await OfAsync(source);
        string? fault = expected.Count < atLeast ? $"The source has only {expected.Count} lines." : Sequences.Difference(await OfAsync(target), expected);
        if (fault is not null)
        {
            throw new InvalidDataException(fault);
        }
    }
}
