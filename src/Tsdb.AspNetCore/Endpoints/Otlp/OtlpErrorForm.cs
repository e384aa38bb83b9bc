using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;

namespace Tsdb.AspNetCore.Endpoints.Otlp;

/// <summary>Reports errors as google.rpc.Status, in the encoding of the request: protobuf or JSON.</summary>
internal abstract class OtlpErrorForm : ErrorForm
{
    private static readonly OtlpErrorForm Json = new JsonForm();

    /// <summary>The form for all requests.</summary>
    public static OtlpErrorForm Instance { get; } = new ProtobufForm();

    private protected override ErrorForm For(HttpRequest request) => OtlpContent.IsJson(request) ? Json : Instance;

    private sealed class ProtobufForm : OtlpErrorForm
    {
        private protected override void SetHeaders(HttpResponse response, Failure failure) => response.ContentType = OtlpContent.Protobuf;

        private protected override void WriteBody(JsonOutput output, Failure failure) =>
            output.Raw(OtlpMessages.Status(OtlpMessages.CodeOf(failure.Status), failure.Message));
    }

    private sealed class JsonForm : OtlpErrorForm
    {
        private protected override void WriteBody(JsonOutput output, Failure failure) =>
            output.Serialize(new OtlpError(OtlpMessages.CodeOf(failure.Status), failure.Message), OtlpResponseJson.Default.OtlpError);
    }
}
