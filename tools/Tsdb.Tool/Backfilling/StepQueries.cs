using System.Globalization;
using System.Net;
using System.Text.Json;
using Tsdb.Model.Labels;
using Tsdb.Query.Errors;
using Tsdb.Rules.Templates;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Backfilling;

/// <summary>Evaluates an expression at consecutive steps through a server's query API.</summary>
/// <param name="client">Has the server's address and the credentials.</param>
/// <param name="warn">Receives each warning of the server once.</param>
internal sealed class StepQueries(HttpClient client, Action<string> warn)
{
    private readonly HashSet<string> _warnings = [];

    /// <summary>Returns the samples of each step; the value of a native histogram is null. A single step is an instant query.</summary>
    /// <exception cref="QueryExecutionException">The query fails at one of the steps, or they are too many for the server's limits.</exception>
    /// <exception cref="HttpRequestException">The server is unreachable, or rejects the caller.</exception>
    public async Task<List<(LabelSet Labels, double? Value)>[]> RunAsync(
        string expression, long firstMs, long stepMs, int count, CancellationToken cancellationToken)
    {
        Dictionary<string, string> parameters = count == 1 ? new() { ["time"] = Seconds(firstMs) }
            : new() { ["start"] = Seconds(firstMs), ["end"] = Seconds(firstMs + ((count - 1) * stepMs)), ["step"] = $"{stepMs}ms" };
        parameters["query"] = expression;
        using JsonDocument document = await PostAsync(count == 1 ? "api/v1/query" : "api/v1/query_range", parameters, cancellationToken);
        JsonElement data = document.RootElement.GetProperty("data");
        List<(LabelSet, double?)>[] steps = [.. Enumerable.Range(0, count).Select(_ => new List<(LabelSet, double?)>())];
        switch (data.GetProperty("resultType").GetString(), count)
        {
            case ("scalar", 1):
                Add(LabelSet.Empty, data.GetProperty("result"));
                return steps;
            case ("vector", 1) or ("matrix", > 1):
                foreach (JsonElement series in data.GetProperty("result").EnumerateArray())
                {
                    LabelSet labels = LabelSet.Of([.. series.GetProperty("metric").EnumerateObject().Select(label => (label.Name, label.Value.GetString()!))]);
                    foreach (JsonProperty member in series.EnumerateObject().Where(one => one.Name is "value" or "values" or "histogram" or "histograms"))
                    {
                        Array.ForEach<JsonElement>(count == 1 ? [member.Value] : [.. member.Value.EnumerateArray()], point => Add(labels, point));
                    }
                }

                return steps;
            default:
                throw new QueryExecutionException("rule result is not a vector or scalar");
        }

        void Add(LabelSet labels, JsonElement point) => steps[(int)Math.Round(((point[0].GetDecimal() * 1000) - firstMs) / stepMs)]
            .Add((labels, point[1].ValueKind == JsonValueKind.String ? GoFloat.Parse(point[1].GetString()!) : null));
    }

    private static string Seconds(long timeMs) => (timeMs / 1000m).ToString(CultureInfo.InvariantCulture);

    private async Task<JsonDocument> PostAsync(string path, Dictionary<string, string> parameters, CancellationToken cancellationToken)
    {
        using var form = new FormUrlEncodedContent(parameters);
        using HttpResponseMessage response = await ServerConnection.RetryAsync(
            () => client.PostAsync(new Uri(path, UriKind.Relative), form, cancellationToken), waitsIfBusy: true, cancellationToken);
        if (!response.IsSuccessStatusCode)
        {
            ServerError error = await ServerError.ReadAsync(response, cancellationToken);
            throw response.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.UnprocessableEntity || error.IsQueryTimeout
                ? new QueryExecutionException(error.Reason)
                : error.ToException();
        }

        JsonDocument document = await JsonDocument.ParseAsync(await response.Content.ReadAsStreamAsync(cancellationToken), default, cancellationToken);
        JsonElement[] warnings = document.RootElement.TryGetProperty("warnings", out JsonElement found) ? [.. found.EnumerateArray()] : [];
        Array.ForEach([.. warnings.Select(warning => warning.GetString()!).Where(_warnings.Add)], warn);
        return document;
    }
}
