using System.Text.Json;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Testing.Files;

namespace Tsdb.Ingest.Tests.Importing;

/// <summary>Compares imports with the results from Prometheus. Skipped without the conformance data.</summary>
public sealed class ExpositionConformanceTests
{
    private const long Now = 1_600_000_000_000;

    [Test]
    public void Documents_GiveTheirSeriesAndMetadata()
    {
        JsonElement[] documents = ReadLines("documents.jsonl");
        Assert.Multiple(() =>
        {
            foreach (JsonElement document in documents)
            {
                Compare(document);
            }
        });
    }

    [Test]
    public void Errors_AreRejected_AndNothingElseIs()
    {
        JsonElement[] cases = ReadLines("errors.jsonl");
        Assert.Multiple(() =>
        {
            foreach (JsonElement test in cases)
            {
                using var fixture = new ImportFixture();
                WriteReport report = fixture.Write(InputOf(test), RequestFor(test));
                bool isWrong = test.GetProperty("error").ValueKind == JsonValueKind.String;
                Assert.That(report.IsComplete, Is.EqualTo(!isWrong), $"{test.GetRawText()}: {report.Message}");
            }
        });
    }

    private static JsonElement[] ReadLines(string name)
    {
        string? folder = RepositoryPaths.Conformance;
        if (folder is null || !Directory.Exists(Path.Combine(folder, "textformat")))
        {
            throw new IgnoreException(RepositoryPaths.NoConformanceData);
        }

        return [.. File.ReadLines(Path.Combine(folder, "textformat", name)).Select(line => JsonElement.Parse(line))];
    }

    private static ImportRequest RequestFor(JsonElement test) => new()
    {
        Format = test.GetProperty("format").GetString() == "openmetrics" ? ImportFormat.OpenMetrics : ImportFormat.PrometheusText,
        TimestampMs = Now,
    };

    private static byte[] InputOf(JsonElement test)
    {
        JsonElement input = test.GetProperty("input");
        return input.ValueKind == JsonValueKind.String
            ? System.Text.Encoding.UTF8.GetBytes(input.GetString()!)
            : input.GetProperty("b64").GetBytesFromBase64();
    }

    private static void Compare(JsonElement document)
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write(InputOf(document), RequestFor(document));
        string id = document.GetProperty("id").GetString()!;
        Assert.That(report.Errors, Is.Empty, id);

        JsonElement[] entries = [.. document.GetProperty("entries").EnumerateArray()];
        JsonElement[] series = [.. entries.Where(entry => entry.TryGetProperty("series", out _))];
        Assert.That(report.WrittenSamples, Is.EqualTo(series.Length), id);
        if (series.All(entry => entry.TryGetProperty("labels", out _)))
        {
            Assert.That(
                fixture.Appender.Appended.Select(entry => $"{entry.Labels} {entry.Sample.Value:R} {entry.Sample.TimestampNs / 1_000_000}"),
                Is.EquivalentTo(series.Select(entry => $"{Labels(entry)} {Value(entry):R} {TimeMs(entry)}")),
                id);
            Assert.That(fixture.Exemplars, Is.EquivalentTo(series.SelectMany(Exemplars)), id);
        }

        foreach (JsonElement entry in entries)
        {
            CompareMetadata(entry, fixture.Metadata.List(), id);
        }
    }

    private static IEnumerable<string> Exemplars(JsonElement series) => series.TryGetProperty("exemplars", out JsonElement exemplars)
        ? exemplars.EnumerateArray().Select(exemplar =>
            $"{Labels(series)} {Labels(exemplar)} {Value(exemplar):R}@{TimeMs(exemplar.TryGetProperty("timestamp_ms", out _) ? exemplar : series)}000000")
        : [];

    private static LabelSet Labels(JsonElement entry)
    {
        var labels = new LabelSetBuilder();
        foreach (JsonProperty label in entry.GetProperty("labels").EnumerateObject())
        {
            labels.Add(label.Name, label.Value.GetString()!);
        }

        return labels.Build();
    }

    private static double Value(JsonElement entry) =>
        entry.GetProperty("value") is { ValueKind: JsonValueKind.Number } number ? number.GetDouble() : double.NaN;

    private static long TimeMs(JsonElement entry) => entry.TryGetProperty("timestamp_ms", out JsonElement time) ? time.GetInt64() : Now;

    private static void CompareMetadata(JsonElement entry, IReadOnlyList<MetricMetadata> all, string id)
    {
        if (!entry.TryGetProperty("metric", out JsonElement metric))
        {
            return;
        }

        MetricMetadata? known = all.FirstOrDefault(metadata => metadata.Family == metric.GetString());
        string? told = entry.TryGetProperty("type", out JsonElement type) ? type.GetString()
            : entry.TryGetProperty("help", out JsonElement help) ? help.GetString()
            : entry.GetProperty("unit").GetString();
        string? kept = type.ValueKind != JsonValueKind.Undefined ? known?.Type.ToString().ToLowerInvariant()
            : entry.TryGetProperty("help", out _) ? known?.Help
            : known?.Unit;
        Assert.That(kept, Is.EqualTo(told), $"{id}: {entry.GetRawText()}");
    }
}
