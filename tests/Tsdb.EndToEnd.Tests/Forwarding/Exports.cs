using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Forwarding;

/// <summary>Compares all that two servers store.</summary>
internal static class Exports
{
    /// <summary>Returns the sorted lines of the lossless export, each after its database and policy.</summary>
    public static async Task<List<string>> OfAsync(ServerProcess server)
    {
        var lines = new List<string>();
        (string database, string policy) = ("", "");
        using var text = new StreamReader(await server.Client.GetStreamAsync("/api/v1/export?format=lp"));
        while (await text.ReadLineAsync() is { } line)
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

    public static async Task AssertEqualAsync(ServerProcess source, ServerProcess target, int atLeast)
    {
        List<string> expected = await OfAsync(source);
        Assert.That(expected, Has.Count.AtLeast(atLeast));
        Assert.That(Sequences.Difference(await OfAsync(target), expected), Is.Null);
    }
}
