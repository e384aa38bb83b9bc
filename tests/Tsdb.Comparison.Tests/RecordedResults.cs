using System.Text.Json;

namespace Tsdb.Comparison.Tests;

/// <summary>Prometheus' recorded JSON results, keyed by query text: <c>{query: {"instants": [data, …], "range": data}}</c>.</summary>
public sealed class RecordedResults
{
    private readonly JsonElement _results;

    private RecordedResults(JsonElement answers) => _results = answers;

    /// <summary>Loads the results for a data set.</summary>
    public static RecordedResults Load(DataSet dataSet)
    {
        string path = Path.Combine(TestContext.CurrentContext.TestDirectory, "Answers", $"{dataSet.Name}.json");
        using JsonDocument document = JsonDocument.Parse(File.ReadAllBytes(path));
        return new RecordedResults(document.RootElement.Clone());
    }

    /// <summary>Returns the result at one of the data set's instants.</summary>
    public NormalizedResult Instant(string query, int index) => NormalizedResult.FromPrometheus(_results.GetProperty(query).GetProperty("instants")[index]);

    /// <summary>Returns the result over the data set's range.</summary>
    public NormalizedResult Range(string query) => NormalizedResult.FromPrometheus(_results.GetProperty(query).GetProperty("range"));
}
