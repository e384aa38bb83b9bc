using System.Globalization;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>Reports an error as the status of a gRPC call. Stateless.</summary>
/// <remarks>Source: https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md.</remarks>
internal sealed class FlightErrorForm : ErrorForm
{
    public const string ContentType = "application/grpc";
    public const string StatusHeader = "grpc-status";

    public static FlightErrorForm Instance { get; } = new();

    /// <summary>Adds a failure to the headers or trailers of a response.</summary>
    public static void AddTo(IHeaderDictionary fields, Failure failure)
    {
        fields[StatusHeader] = CodeOf(failure).ToString(CultureInfo.InvariantCulture);
        fields[GrpcStatusText.Header] = GrpcStatusText.Encode(failure.Message);
    }

    /// <summary>Leaves the response unsent, so that its headers end the stream. The HTTP status is for a node that forwarded the call.</summary>
    public override Task WriteAsync(HttpContext context, Failure failure)
    {
        context.Response.StatusCode = failure.Status;
        context.Response.ContentType = ContentType;
        AddTo(context.Response.Headers, failure);
        return Task.CompletedTask;
    }

    private protected override void WriteBody(JsonOutput output, Failure failure)
    {
        // A failed call has no message.
    }

    private static int CodeOf(Failure failure) => failure.Status switch
    {
        _ when failure.ErrorType == "timeout" => 4, // DEADLINE_EXCEEDED
        _ when failure.Code == TsdbErrorCode.CorruptData => 15, // DATA_LOSS
        StatusCodes.Status401Unauthorized => 16, // UNAUTHENTICATED
        StatusCodes.Status403Forbidden => 7, // PERMISSION_DENIED
        StatusCodes.Status404NotFound => 5, // NOT_FOUND
        StatusCodes.Status409Conflict => 10, // ABORTED
        StatusCodes.Status413PayloadTooLarge or StatusCodes.Status422UnprocessableEntity => 8, // RESOURCE_EXHAUSTED
        StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable => 14, // UNAVAILABLE, which clients retry
        StatusCodes.Status501NotImplemented => 12, // UNIMPLEMENTED
        >= StatusCodes.Status500InternalServerError => 13, // INTERNAL
        _ => 3, // INVALID_ARGUMENT
    };
}
