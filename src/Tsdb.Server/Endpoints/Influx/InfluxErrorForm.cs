using System.Text;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>InfluxDB's error response formats. Stateless.</summary>
internal abstract class InfluxErrorForm : ErrorForm
{
    /// <summary>InfluxDB 1: <c>{"error":"…"}</c> and the header <c>X-Influxdb-Error</c>.</summary>
    public static InfluxErrorForm V1 { get; } = new V1Form();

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

        response.Headers["X-Influxdb-Error"] = safe.ToString();
    }

    private sealed class V1Form : InfluxErrorForm
    {
        private protected override void SetHeaders(HttpResponse response, Failure failure) => SetHeader(response, failure.Message);

        private protected override void WriteBody(JsonOutput output, Failure failure)
        {
            output.Raw("{\"error\":"u8);
            output.Text(failure.Message);
            output.Raw("}\n"u8);
        }
    }

    private sealed class V2Form : InfluxErrorForm
    {
        // InfluxDB clients use Retry-After instead of their exponential backoff and drop a batch after a few attempts. Without it they retry for minutes.
        private protected override bool SendsRetryAfter => false;

        private protected override void WriteBody(JsonOutput output, Failure failure)
        {
            output.Raw("{\"code\":"u8);
            output.Text(CodeOf(failure.Status));
            output.Raw(",\"message\":"u8);
            output.Text(failure.Message);
            output.Raw("}"u8);
        }

        private static ReadOnlySpan<byte> CodeOf(int status) => status switch
        {
            StatusCodes.Status401Unauthorized => "unauthorized"u8,
            StatusCodes.Status403Forbidden => "forbidden"u8,
            StatusCodes.Status429TooManyRequests => "too many requests"u8,
            StatusCodes.Status413PayloadTooLarge => "request too large"u8,
            StatusCodes.Status503ServiceUnavailable => "unavailable"u8,
            StatusCodes.Status500InternalServerError => "internal error"u8,
            _ => "invalid"u8,
        };
    }
}
