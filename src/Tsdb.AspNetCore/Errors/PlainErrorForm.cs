using Tsdb.AspNetCore.Json;

namespace Tsdb.AspNetCore.Errors;

/// <summary>Reports errors as plain text. Subclassed by protocols that add headers.</summary>
internal class PlainErrorForm : ErrorForm
{
    private protected override void SetHeaders(HttpResponse response, Failure failure) => response.ContentType = "text/plain; charset=utf-8";

    private protected override void WriteBody(JsonOutput output, Failure failure)
    {
        output.Raw(System.Text.Encoding.UTF8.GetBytes(failure.Message));
        output.Raw("\n"u8);
    }
}
