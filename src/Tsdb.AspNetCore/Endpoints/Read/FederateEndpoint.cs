using System.Globalization;
using System.Text;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Results;

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary><c>/federate</c>: the latest sample of each selected series, as text for another Prometheus to scrape.</summary>
/// <remarks>
/// As in Prometheus: samples older than the lookback, staleness markers and unnamed series are omitted; external labels are added where absent; a missing
/// <c>instance</c> label is sent as empty, so that the scraper does not add its own; and all floats are untyped. Native histograms require protobuf.
/// </remarks>
internal sealed class FederateEndpoint(IDatabaseHost host, QueryGate gate, EndpointOptions options, TimeProvider time) : IEndpoint
{
    private const string Instance = "instance";

    private const int BytesPerSeries = 400; // overhead of an entry; its labels count 3 times, including their UTF-16 text

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapMethods("/federate", ReadMethods.GetAndPost, HandleAsync)
        .WithMetadata(RoutePolicy.SeriesRead, ErrorForm.Plain, DatabaseScope.Accepted)
        .Documented(
            "Query",
            "Returns the latest samples for federation",
            "Returns the latest sample within Query:LookbackDelta of each matching series, in the Prometheus text " +
            "format, or as protobuf with native histograms if the Accept header prefers application/vnd.google.protobuf. " +
            "UTF-8 names are quoted if the Accept header has escaping=allow-utf-8; otherwise invalid characters are replaced with " +
            "underscores. Warning headers report the samples that a partial result omits.",
            DocumentedParameters.Match,
            DatabaseScope.Documented,
            DocumentedParameters.Partial);

    private async Task HandleAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        long nowNs = Timestamps.FromDateTimeOffset(time.GetUtcNow());
        var range = new TimeRange(Timestamps.AddSaturating(nowNs, -options.Query.Engine.Lookback.Ticks * 100), nowNs);
        var notes = ReadingNotes.OfQuery(host.AllowsPartial(context));
        DatabaseScope? scope = await DatabaseScope.ReadAsync(context, host);
        SeriesSelection[] selections =
        [
            .. SelectorParameter.Read(parameters, mayMatchAll: true).Within(scope).Select(matchers => new SeriesSelection(matchers, range) { Notes = notes }),
        ];
        ISeriesSource source = host.ReadableFor(context).RecordedSource;
        var external = ExternalLabels.Of(context);
        await gate.RunAsync(
            QueryDescription.Of(context),
            running => Collect(source, selections, external, running),
            (latest, running) =>
            {
                WarningHeader.Add(context.Response, notes);
                return RespondAsync(context, latest, running.Stop);
            },
            timeout: null,
            context.RequestAborted);
    }

    private static Task RespondAsync(HttpContext context, SortedDictionary<LabelSet, FederatedSample> latest, CancellationToken stop)
    {
        bool allowsUtf8 = context.Request.Headers.Accept.ToString().Contains("escaping=allow-utf-8", StringComparison.Ordinal);
        string escaping = allowsUtf8 ? "allow-utf-8" : "underscores";
        if (PrefersProtobuf(context.Request))
        {
            context.Response.ContentType = $"{MetricFamilies.MediaType}; proto=io.prometheus.client.MetricFamily; encoding=delimited; escaping={escaping}";
            byte[] messages = Messages(latest, allowsUtf8);
            stop.ThrowIfCancellationRequested();
            ResponseAdmission.Admit(context, messages.Length);
            return context.Response.Body.WriteAsync(messages, stop).AsTask();
        }

        context.Response.ContentType = $"text/plain; version={(allowsUtf8 ? "1.0.0" : "0.0.4")}; charset=utf-8; escaping={escaping}";
        string text = Text(latest, allowsUtf8);
        stop.ThrowIfCancellationRequested(); // errors cannot be reported once the response has started
        ResponseAdmission.Admit(context, text.Length);
        return context.Response.WriteAsync(text, stop);
    }

    private static SortedDictionary<LabelSet, FederatedSample> Collect(
        ISeriesSource source, SeriesSelection[] selections, ExternalLabels external, RunningQuery running)
    {
        var latest = new SortedDictionary<LabelSet, FederatedSample>();
        long[] times = [];
        double[] values = [];
        using IReadPoint? point = SharedReadPoint.Take(source, selections.Length);
        foreach (SeriesSelection selection in selections)
        {
            using ISeriesCursor cursor = source.Select(selection with { Memory = running.Memory, ReadPoint = point }, running.Stop);
            while (cursor.MoveNext())
            {
                QueryThread.GiveWay(running.Stop);
                running.Stop.ThrowIfCancellationRequested();
                FederatedSample? last = FederatedSample.LatestOf(cursor, ref times, ref values);
                if (last is { IsStalenessMarker: false } sample)
                {
                    running.Memory.Take((3L * (cursor.Labels.Length + external.LengthBytes)) + BytesPerSeries + sample.HeldBytes);
                    LabelSet labels = external.AddTo(LabelSet.FromTrusted(cursor.Labels)); // two series may become one
                    latest[labels] = latest.TryGetValue(labels, out FederatedSample other) && other.TimestampNs > sample.TimestampNs ? other : sample;
                }
            }
        }

        return latest;
    }

    // Checks the accepted type with the highest quality; the first wins a tie.
    private static bool PrefersProtobuf(HttpRequest request) => request.GetTypedHeaders().Accept
        .OrderByDescending(static form => form.Quality ?? 1)
        .FirstOrDefault()?.MediaType.Equals(MetricFamilies.MediaType, StringComparison.OrdinalIgnoreCase) is true;

    private static byte[] Messages(SortedDictionary<LabelSet, FederatedSample> latest, bool allowsUtf8)
    {
        var families = new MetricFamilies();
        foreach ((LabelSet labels, FederatedSample sample) in ByFamily(latest))
        {
            IEnumerable<Label> escaped = labels.Where(static label => label.Name != LabelNames.MetricName)
                .Select(label => allowsUtf8 || IsLegacyName(label.Name, allowsColon: false)
                    ? label
                    : label with { Name = Underscored(label.Name, allowsColon: false) });
            string name = labels[LabelNames.MetricName];
            families.Add(
                allowsUtf8 || IsLegacyName(name, allowsColon: true) ? name : Underscored(name, allowsColon: true),
                labels[Instance].Length > 0 ? escaped : escaped.Append(new Label(Instance, "")),
                sample);
        }

        return families.End();
    }

    // The samples of a family must be contiguous.
    private static IEnumerable<KeyValuePair<LabelSet, FederatedSample>> ByFamily(SortedDictionary<LabelSet, FederatedSample> latest) =>
        latest.Where(static series => series.Key[LabelNames.MetricName].Length > 0)
            .OrderBy(static series => series.Key[LabelNames.MetricName], StringComparer.Ordinal);

    private static string Text(SortedDictionary<LabelSet, FederatedSample> latest, bool allowsUtf8)
    {
        var text = new StringBuilder();
        string? lastName = null;

        foreach ((LabelSet labels, FederatedSample sample) in ByFamily(latest).Where(static series => series.Value.Histogram is null))
        {
            string name = labels[LabelNames.MetricName];
            bool isLegacyName = IsLegacyName(name, allowsColon: true);
            string escapedName = isLegacyName ? name : allowsUtf8 ? $"\"{Escape(name)}\"" : Underscored(name, allowsColon: true);
            if (name != lastName)
            {
                text.Append("# TYPE ").Append(escapedName).Append(" untyped\n");
                lastName = name;
            }

            // A quoted name goes inside the braces.
            bool isInside = !isLegacyName && allowsUtf8;
            text.Append(isInside ? "{" + escapedName + "," : escapedName + "{");
            AppendLabels(text, labels, allowsUtf8);
            text.Append("} ").Append(PrometheusNumber.ToText(sample.Value));
            text.Append(CultureInfo.InvariantCulture, $" {Timestamps.ToMilliseconds(sample.TimestampNs)}\n");
        }

        return text.ToString();
    }

    private static void AppendLabels(StringBuilder text, LabelSet labels, bool allowsUtf8)
    {
        bool hasInstance = false;
        foreach (Label label in labels.Where(label => label.Name != LabelNames.MetricName))
        {
            string name = IsLegacyName(label.Name, allowsColon: false) ? label.Name
                : allowsUtf8 ? $"\"{Escape(label.Name)}\"" : Underscored(label.Name, allowsColon: false);
            text.Append(name).Append("=\"").Append(Escape(label.Value)).Append("\",");
            hasInstance |= label.Name == Instance;
        }

        text.Append(hasInstance ? "" : Instance + "=\"\"");
        if (hasInstance)
        {
            text.Length--; // the last comma
        }
    }

    private static bool IsLegacyName(string name, bool allowsColon) =>
        !char.IsAsciiDigit(name[0]) && name.All(c => c == '_' || char.IsAsciiLetterOrDigit(c) || (allowsColon && c == ':'));

    private static string Underscored(string name, bool allowsColon)
    {
        var text = new StringBuilder(name.Length);
        foreach (Rune rune in name.EnumerateRunes())
        {
            bool isValid = rune.Value is '_' || (allowsColon && rune.Value == ':')
                || (rune.IsAscii && char.IsAsciiLetterOrDigit((char)rune.Value) && (text.Length > 0 || !char.IsAsciiDigit((char)rune.Value)));
            text.Append(isValid ? (char)rune.Value : '_');
        }

        return text.ToString();
    }

    private static string Escape(string text) => text
        .Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
}
