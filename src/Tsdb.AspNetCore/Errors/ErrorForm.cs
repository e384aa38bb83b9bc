using System.Globalization;
using Tsdb.AspNetCore.Json;

namespace Tsdb.AspNetCore.Errors;

/// <summary>The error response format of an endpoint, attached as endpoint metadata. Stateless.</summary>
/// <remarks>A protocol with its own format defines a subclass next to its endpoints.</remarks>
internal abstract class ErrorForm
{
    /// <summary>Prometheus' envelope: <c>{"status":"error","errorType":"bad_data","error":"…"}</c>.</summary>
    public static ErrorForm Prometheus { get; } = new PrometheusForm();

    /// <summary>The message as plain text.</summary>
    public static ErrorForm Plain { get; } = new PlainErrorForm();

    /// <summary>Returns the format of a request's endpoint.</summary>
    public static ErrorForm Of(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<ErrorForm>() ?? Plain;

    /// <summary>Writes an error response.</summary>
    public virtual Task WriteAsync(HttpContext context, Failure failure) => For(context.Request).RespondAsync(context, failure);

    /// <summary>Selects the format for a request, for protocols that have several.</summary>
    private protected virtual ErrorForm For(HttpRequest request) => this;

    private async Task RespondAsync(HttpContext context, Failure failure)
    {
        HttpResponse response = context.Response;
        response.StatusCode = failure.Status;
        response.ContentType = "application/json";
        if (failure.RetryAfter is { } wait && SendsRetryAfter)
        {
            response.Headers.RetryAfter = Math.Max(1, (long)Math.Ceiling(wait.TotalSeconds)).ToString(CultureInfo.InvariantCulture);
        }

        if (failure.Status == StatusCodes.Status401Unauthorized)
        {
            // Some clients send a password only after a Basic challenge. A browser would prompt for it, so a page that has its own form gets Bearer.
            string scheme = context.Request.Headers.XRequestedWith == "XMLHttpRequest" ? "Bearer" : "Basic";
            response.Headers.WWWAuthenticate = $"{scheme} realm=\"TsdbServer\"";
        }

        SetHeaders(response, failure);
        var output = new JsonOutput(response);
        WriteBody(output, failure);
        await output.EndAsync(context.RequestAborted);
    }

    /// <summary>Whether retryable errors include <c>Retry-After</c>.</summary>
    private protected virtual bool SendsRetryAfter => true;

    private protected virtual void SetHeaders(HttpResponse response, Failure failure)
    {
    }

    private protected abstract void WriteBody(JsonOutput output, Failure failure);

    /// <summary>The Prometheus envelope. Subclassed by protocols that send some errors differently.</summary>
    internal class PrometheusForm : ErrorForm
    {
        private protected override void WriteBody(JsonOutput output, Failure failure) =>
            output.Serialize(new PrometheusError("error", failure.ErrorType, failure.Message), ErrorJson.Default.Error);
    }
}
