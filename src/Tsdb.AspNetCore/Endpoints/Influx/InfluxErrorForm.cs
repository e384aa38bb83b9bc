using System.ComponentModel;
using System.Text;
using System.Text.Json.Serialization;
using Tsdb.AspNetCore.Endpoints.Influx.Encoders;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.Ingest;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>InfluxDB's error response formats. Stateless.</summary>
internal abstract class InfluxErrorForm : ErrorForm
{
    /// <summary>The header that repeats the message of InfluxDB 1.</summary>
    public const string Header = "X-Influxdb-Error";

    /// <summary>InfluxDB 1: <c>{"error":"…"}</c> and the header <c>X-Influxdb-Error</c>.</summary>
    public static InfluxErrorForm V1 { get; } = new V1Form(hasType: false);

    /// <summary>Like <see cref="V1"/>, with the <c>errorType</c> that tells a timeout from a busy server.</summary>
    public static InfluxErrorForm Sql { get; } = new V1Form(hasType: true);

    /// <summary>Like <see cref="V1"/>, in the format that the request to <c>/query</c> accepts.</summary>
    public static InfluxErrorForm Query { get; } = new QueryForm();

    /// <summary>InfluxDB 2: <c>{"code":"invalid","message":"…"}</c>.</summary>
    public static InfluxErrorForm V2 { get; } = new V2Form();

    /// <summary>Sets the error header that InfluxDB 1 clients display, truncated and restricted to printable ASCII.</summary>
    public static void SetHeader(HttpResponse response, string message)
    {
        const int maxLength = 512;
        var safe = new StringBuilder(message, 0, Math.Min(message.Length, maxLength), maxLength);
        for (int i = 0; i < safe.Length; i++)
        {
            safe[i] = safe[i] is >= ' ' and <= '~' ? safe[i] : '?';
        }

        response.Headers[Header] = safe.ToString();
    }

    private sealed class V1Form(bool hasType) : InfluxErrorForm
    {
        private protected override void SetHeaders(HttpResponse response, Failure failure) => SetHeader(response, failure.Message);

        private protected override void WriteBody(JsonOutput output, Failure failure)
        {
            output.Serialize(new InfluxError(failure.Message, ErrorType: hasType ? failure.ErrorType : null), InfluxJson.Default.InfluxError);
            output.Raw("\n"u8);
        }
    }

    private sealed class QueryForm : InfluxErrorForm
    {
        private protected override void SetHeaders(HttpResponse response, Failure failure)
        {
            SetHeader(response, failure.Message);
            response.ContentType = ResultFormat.Of(response.HttpContext).ContentType;
        }

        private protected override void WriteBody(JsonOutput output, Failure failure) =>
            ResultFormat.Of(output.Context).CreateEncoder(output).WriteError(failure.Message);
    }

    private sealed class V2Form : InfluxErrorForm
    {
        // InfluxDB clients use Retry-After instead of their exponential backoff and drop a batch after a few attempts. Without it they retry for minutes.
        private protected override bool SendsRetryAfter => false;

        private protected override void WriteBody(JsonOutput output, Failure failure) =>
            output.Serialize(new Influx2Error(CodeOf(failure.Status), failure.Message), InfluxJson.Default.Influx2Error);

        private static string CodeOf(int status) => status switch
        {
            StatusCodes.Status401Unauthorized => "unauthorized",
            StatusCodes.Status403Forbidden => "forbidden",
            StatusCodes.Status429TooManyRequests => "too many requests",
            StatusCodes.Status413PayloadTooLarge => "request too large",
            StatusCodes.Status503ServiceUnavailable => "unavailable",
            StatusCodes.Status500InternalServerError => "internal error",
            _ => "invalid",
        };
    }
}

[Description("An error in the format of InfluxDB 1. InfluxDB 3 also lists the rejected lines as data.")]
internal sealed record InfluxError(
    string Error, Influx3Line[]? Data = null,
    [property: Description("The samples that a partial write stored.")] long? Written = null,
    IReadOnlyList<WriteError>? Errors = null,
    [property: Description("The kind of a SQL query's error, as in the Prometheus API.")] string? ErrorType = null,
    [property: Description("The rejected lines that would have changed another row; absent if none.")] long? Duplicates = null);

internal sealed record Influx3Line(
    [property: JsonPropertyName("line_number")] long Line,
    [property: JsonPropertyName("original_line")] string Text,
    [property: JsonPropertyName("error_message")] string Reason);

[Description("An error in the format of InfluxDB 2.")]
internal sealed record Influx2Error(
    string Code, string Message, long? Line = null,
    [property: Description("The samples that a partial write stored.")] long? Written = null,
    IReadOnlyList<WriteError>? Errors = null);
