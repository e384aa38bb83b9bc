using System.Text.RegularExpressions;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Storage.Exemplars;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Exemplars;

/// <summary>The worked example in docs/formats.md, section EXEMPLARS: these bytes must be written, and must always stay readable.</summary>
public sealed partial class ExemplarFormatTests
{
    private const string Folder = "/data";
    private const string FilePath = "/data/EXEMPLARS";

    [Test]
    public async Task Save_Example_WritesTheDocumentedBytes()
    {
        using ExemplarStore store = Open(out InMemoryFileSystem files, content: null);
        store.Add(LabelSet.OfMetric("up").Canonical, LabelSet.Of(("trace_id", "1f")).Canonical, 1_700_000_000_000_000_000, 0.5);
        await store.SaveAsync(CancellationToken.None);

        Assert.That(Convert.ToHexStringLower(files.ReadAllBytes(FilePath)), Is.EqualTo(Convert.ToHexStringLower(Example())));
    }

    [Test]
    public void Open_Example_ReadsTheDocumentedExemplar()
    {
        using ExemplarStore store = Open(out _, Example());

        var found = store.Select([[]], new TimeRange(0, long.MaxValue)).Single();

        Assert.That(found.Series, Is.EqualTo(LabelSet.OfMetric("up")));
        Assert.That(found.Exemplars.Single(), Is.EqualTo(new Model.Exemplars.Exemplar(LabelSet.Of(("trace_id", "1f")), 1_700_000_000_000_000_000, 0.5)));
    }

    private static ExemplarStore Open(out InMemoryFileSystem files, byte[]? content)
    {
        files = new InMemoryFileSystem();
        files.CreateDirectory(Folder);
        if (content is not null)
        {
            files.WriteAllBytes(FilePath, content);
        }

        return ExemplarStore.Open(files, Folder, 10, () => long.MinValue);
    }

    private static byte[] Example()
    {
        string document = File.ReadAllText(Path.Combine(RepositoryPaths.Root, "docs", "formats.md")).ReplaceLineEndings("\n");
        int start = document.IndexOf("```text EXEMPLARS\n", StringComparison.Ordinal);
        Assert.That(start, Is.Positive, "docs/formats.md must contain the example");
        int end = document.IndexOf("```", start + 3, StringComparison.Ordinal);
        IEnumerable<string> lines = document[start..end].Split('\n').Skip(1).Select(line => Address().Replace(line, ""));
        return Convert.FromHexString(string.Concat(lines).Replace(" ", "", StringComparison.Ordinal));
    }

    [GeneratedRegex("^[0-9a-f]{4}  ")]
    private static partial Regex Address();
}
