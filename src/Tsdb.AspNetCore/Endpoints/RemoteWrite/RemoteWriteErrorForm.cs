using Tsdb.AspNetCore.Errors;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.AspNetCore.Endpoints.RemoteWrite;

/// <summary>Reports errors as plain text. For remote write 2.0, the headers also state that nothing was written.</summary>
internal sealed class RemoteWriteErrorForm : PlainErrorForm
{
    public static RemoteWriteErrorForm Instance { get; } = new();

    private protected override void SetHeaders(HttpResponse response, Failure failure)
    {
        base.SetHeaders(response, failure);
        RemoteWriteHeaders.SetWritten(response, new RemoteWriteReport());
    }
}
