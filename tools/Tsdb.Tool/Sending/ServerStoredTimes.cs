using System.Globalization;
using System.Net;
using System.Text.Json;
using Tsdb.Model.Labels;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Sending;

/// <summary>Reads the times of samples from the export of a server. Not thread-safe.</summary>
/// <param name="client">Has the credentials.</param>
/// <param name="address">Where the samples are written.</param>
/// <param name="warn">Told once if the caller may not read.</param>
internal sealed class ServerStoredTimes(HttpClient client, WriteAddress address, Action<string> warn) : IStoredTimes
{
    private bool _isDenied;

    /// <inheritdoc/>
    public async Task<Dictionary<LabelSet, List<long>>> ReadTimesAsync(
        IReadOnlySet<LabelSet> series, long firstMs, long lastMs, CancellationToken cancellationToken)
    {
        var times = new Dictionary<LabelSet, List<long>>();
        if (_isDenied)
        {
            return times;
        }

        ILookup<LabelSet, LabelSet> sent = series.ToLookup(WithExtraLabels);
        string selector = ExpressionPrinter.Print(new VectorSelector(default, null, [.. IStoredTimes.SelectorOf([.. sent.Select(stored => stored.Key)])]));
        using var form = new FormUrlEncodedContent(
            [new("match[]", selector), new("start", Seconds(firstMs)), new("end", Seconds(lastMs)), new("lossless", "true")]);
        using HttpResponseMessage response = await ServerConnection.RetryAsync(
            () => client.SendAsync(
                new HttpRequestMessage(HttpMethod.Post, address.ForReading("api/v1/export")) { Content = form }, HttpCompletionOption.ResponseHeadersRead,
                cancellationToken),
            waitsIfBusy: true, cancellationToken);
        _isDenied = response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;
        if (_isDenied)
        {
            warn("Without the permission read, the import cannot see whether it overlaps stored samples. An overlap is then stored twice.");
            return times;
        }

        if (response.StatusCode == HttpStatusCode.NotFound)
        {
            return times; // the first write creates the database
        }

        await ServerError.ThrowIfFailedAsync(response, cancellationToken);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken));
        while (await lines.ReadLineAsync(cancellationToken) is { } line)
        {
            using var document = JsonDocument.Parse(line);
            foreach (LabelSet labels in sent[LabelsOf(document.RootElement.GetProperty("metric"))])
            {
                times.TryAdd(labels, []);
                times[labels].AddRange(document.RootElement.GetProperty("timestamps").EnumerateArray().Select(time => time.GetInt64()));
            }
        }

        return times;
    }

    private static string Seconds(long timeMs) => (timeMs / 1000m).ToString(CultureInfo.InvariantCulture);

    private LabelSet WithExtraLabels(LabelSet series) => address.ExtraTags.Any()
        ? LabelSet.Of([.. address.ExtraTags.Reverse().Concat(series).DistinctBy(label => label.Name).Select(label => (label.Name, label.Value))])
        : series;

    // In a named database, the label db is its name, and the one that was sent is exported_db.
    private LabelSet LabelsOf(JsonElement metric)
    {
        IEnumerable<(string Name, string Value)> labels = metric.EnumerateObject().Select(label => (label.Name, label.Value.GetString()!));
        if (address.NamesDatabase)
        {
            labels = labels.Where(label => label.Name != "db").Select(label => label.Name == "exported_db" ? ("db", label.Value) : label);
        }

        return LabelSet.Of([.. labels]);
    }
}
