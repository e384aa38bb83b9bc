using System.Globalization;
using System.Text;
using Tsdb.Client.Transport;

namespace Tsdb.Client.Reading;

/// <summary>Creates the requests of the Prometheus API.</summary>
/// <param name="database">The database to which each is limited; null for all.</param>
internal sealed class PromRequests(string? database)
{
    public ApiRequest Query(string query, DateTimeOffset at) => Post("query", "query", ("query", query), ("time", RoundedUp(at)));

    public ApiRequest QueryRange(string query, DateTimeOffset start, DateTimeOffset end, TimeSpan step) =>
        Post("query_range", "query_range", ("query", query), ("start", RoundedUp(start)), ("end", RoundedUp(end)), ("step", Duration(step)));

    public ApiRequest Poll(string query, TimeSpan step, long? lastId) =>
        Post("watch", "stream/poll", ("query", query), ("step", Duration(step)), ("last_event_id", lastId?.ToString(CultureInfo.InvariantCulture)));

    public ApiRequest LabelNames(string? selector) => Post("labels", "labels", ("match[]", selector));

    public ApiRequest LabelValues(string name, string? selector) =>
        ApiRequest.Get("label_values", $"api/v1/label/{PathSegment(name)}/values", ("match[]", selector), ("db", database));

    public ApiRequest Delete(string selector, DateTimeOffset? start, DateTimeOffset? end)
    {
        (string? from, string? to) = (Seconds(start?.ToUnixTimeMilliseconds()), Seconds(end?.ToUnixTimeMilliseconds()));
        return Post("delete", "admin/tsdb/delete_series", ("match[]", selector), ("start", from), ("end", to)) with { HasNoResult = true };
    }

    private ApiRequest Post(string operation, string path, params (string Name, string? Value)[] parameters) =>
        ApiRequest.Post(operation, $"api/v1/{path}", [.. parameters, ("db", database)]);

    // A sample is visible at its own time only if that is not rounded down.
    private static string? RoundedUp(DateTimeOffset time) =>
        Seconds(time.ToUnixTimeMilliseconds() + (time.UtcTicks % TimeSpan.TicksPerMillisecond > 0 ? 1 : 0));

    private static string? Seconds(long? milliseconds) => (milliseconds / 1000m)?.ToString(CultureInfo.InvariantCulture);

    private static string Duration(TimeSpan step) => string.Create(CultureInfo.InvariantCulture, $"{step.Ticks / TimeSpan.TicksPerMillisecond}ms");

    // Prometheus' "values" escaping: unlike percent-encoding, it survives the normalization of slashes and dots.
    private static string PathSegment(string name) => $"U__{string.Concat(name.EnumerateRunes().Select(Escaped))}";

    private static string Escaped(Rune rune) => rune switch
    {
        { IsAscii: true } when Rune.IsLetterOrDigit(rune) => rune.ToString(),
        { Value: '_' } => "__",
        _ => $"_{rune.Value:x}_",
    };
}
