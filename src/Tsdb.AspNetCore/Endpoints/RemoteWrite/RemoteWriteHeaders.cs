using System.Globalization;
using System.Net.Http.Headers;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.AspNetCore.Endpoints.RemoteWrite;

/// <summary>Remote write headers: the request's content type selects the version, and 2.0 responses report three written counts.</summary>
internal static class RemoteWriteHeaders
{
    private const string MediaType = "application/x-protobuf";
    private const string V1Message = "prometheus.WriteRequest";
    private const string V2Message = "io.prometheus.write.v2.Request";

    /// <summary>Returns the protocol version of a request; 1.0 if it has no content type.</summary>
    /// <exception cref="RequestException">The content type is unsupported.</exception>
    public static RemoteWriteVersion VersionOf(HttpRequest request) => TryGetVersion(request, out RemoteWriteVersion version)
        ? version
        : throw new RequestException(
            StatusCodes.Status415UnsupportedMediaType,
            $"The Content-Type \"{request.ContentType}\" is not supported; use {MediaType} with proto={V1Message} (the default) for remote write 1.0, or " +
            $"with proto={V2Message} for 2.0.");

    /// <summary>Sets the written counts for a 2.0 sender. Does nothing for 1.0.</summary>
    public static void SetWritten(HttpResponse response, RemoteWriteReport report)
    {
        if (!TryGetVersion(response.HttpContext.Request, out RemoteWriteVersion version) || version == RemoteWriteVersion.V1)
        {
            return;
        }

        // Prometheus logs an error and counts failed samples if these are below what it sent, so they include what the server is configured to discard.
        (long samples, long histograms, long exemplars) = report.Discarded;
        response.Headers["X-Prometheus-Remote-Write-Samples-Written"] = (report.WrittenSamples + samples).ToString(CultureInfo.InvariantCulture);
        response.Headers["X-Prometheus-Remote-Write-Histograms-Written"] = (report.WrittenHistograms + histograms).ToString(CultureInfo.InvariantCulture);
        response.Headers["X-Prometheus-Remote-Write-Exemplars-Written"] = (report.WrittenExemplars + exemplars).ToString(CultureInfo.InvariantCulture);
    }

    private static bool TryGetVersion(HttpRequest request, out RemoteWriteVersion version)
    {
        version = RemoteWriteVersion.V1;
        if (string.IsNullOrEmpty(request.ContentType) || request.ContentType == MediaType)
        {
            return true;
        }

        if (!MediaTypeHeaderValue.TryParse(request.ContentType, out MediaTypeHeaderValue? type)
            || !string.Equals(type.MediaType, MediaType, StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        string? message = type.Parameters.FirstOrDefault(parameter => string.Equals(parameter.Name, "proto", StringComparison.OrdinalIgnoreCase))?.Value;
        version = message?.Trim('"') == V2Message ? RemoteWriteVersion.V2 : RemoteWriteVersion.V1;
        return message is null || version == RemoteWriteVersion.V2 || message.Trim('"') == V1Message;
    }
}
