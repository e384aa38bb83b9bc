using System.Text.Json.Serialization.Metadata;
using Tsdb.AspNetCore.Transport;
using Tsdb.Model.Reading;

namespace Tsdb.AspNetCore.Json;

/// <summary>Writes the envelope of the Prometheus API: <c>{"status":"success","data":…,"warnings":[],"infos":[]}</c>.</summary>
internal static class Envelope
{
    /// <summary>Starts a success response. The caller writes the data next.</summary>
    public static JsonOutput Begin(HttpContext context)
    {
        context.Response.ContentType = "application/json";
        var output = new JsonOutput(context.Response, suitsJsonGzip: true);
        output.Raw("{\"status\":\"success\",\"data\":"u8);
        return output;
    }

    /// <summary>Completes and sends the response, unless the client disconnects.</summary>
    public static Task EndAsync(HttpContext context, JsonOutput output, IReadOnlyList<string> warnings, IReadOnlyList<string> infos) =>
        EndAsync(output, warnings, infos, context.RequestAborted);

    /// <summary>Completes and sends the response.</summary>
    public static async Task EndAsync(
        JsonOutput output, IReadOnlyList<string> warnings, IReadOnlyList<string> infos, CancellationToken cancellationToken)
    {
        WriteList(output, ",\"warnings\":"u8, StaleData.WarningsOf(output.Context) is [_, ..] stale ? [.. stale, .. warnings] : warnings);
        WriteList(output, ",\"infos\":"u8, infos);
        output.Raw("}"u8);
        await output.EndAsync(cancellationToken);
    }

    /// <summary>Responds with at most <paramref name="limit"/> items.</summary>
    public static async Task WriteItemsAsync<T>(
        HttpContext context, IReadOnlyList<T> items, Action<JsonOutput, T> write, int limit, ReadingNotes notes, CancellationToken cancellationToken)
    {
        JsonOutput output = Begin(context);
        output.Raw("["u8);
        int count = Math.Min(items.Count, limit);
        for (int i = 0; i < count; i++)
        {
            if (i > 0)
            {
                output.Raw(","u8);
            }

            write(output, items[i]);
            await output.FlushIfLargeAsync(cancellationToken);
        }

        output.Raw("]"u8);
        await EndAsync(output, notes, isTruncated: count < items.Count, cancellationToken);
    }

    /// <summary>Completes and sends a response with the database's warnings and infos, and a warning if it was truncated.</summary>
    public static Task EndAsync(JsonOutput output, ReadingNotes notes, bool isTruncated, CancellationToken cancellationToken) =>
        EndAsync(output, isTruncated ? [.. notes.Warnings, .. TruncatedWarning] : notes.Warnings, notes.Infos, cancellationToken);

    /// <summary>Prometheus' warning for a response truncated at the requested limit.</summary>
    public static IReadOnlyList<string> TruncatedWarning { get; } = ["results truncated due to limit"];

    private static void WriteList(JsonOutput output, ReadOnlySpan<byte> name, IReadOnlyList<string> texts)
    {
        if (texts.Count > 0)
        {
            output.Raw(name);
            output.Texts(texts);
        }
    }

    /// <summary>Responds with a record whose sequences may be long: see <see cref="JsonOutput.SerializeAsync"/>.</summary>
    public static async Task StreamAsync<T>(HttpContext context, T data, JsonTypeInfo<T> type, IReadOnlyList<string> warnings)
    {
        JsonOutput output = Begin(context);
        await output.SerializeAsync(data, type, context.RequestAborted);
        await EndAsync(context, output, warnings, []);
    }

    /// <summary>Responds with a record as the data.</summary>
    public static Task WriteAsync<T>(HttpContext context, T data, JsonTypeInfo<T> type, IReadOnlyList<string>? warnings = null, CancellationToken? stop = null)
    {
        JsonOutput output = Begin(context);
        output.Serialize(data, type);
        return EndAsync(output, warnings ?? [], [], stop ?? context.RequestAborted);
    }
}
