using System.IO.Pipelines;
using System.Text;

namespace Tsdb.Server.Transport.Requests;

/// <summary>
/// The form in a request's body. A body that says something in another way is refused: what it says, a time range for one, would be passed over.
/// </summary>
internal static class FormBody
{
    // What clients send where they have nothing to say.
    private static readonly string[] Nothings = ["", "{}", "null"];
    private const int LongestNothingBytes = 16; // with the spaces around it

    /// <summary>Reads the form; null where the body says nothing.</summary>
    /// <exception cref="RequestException">The body is no form.</exception>
    public static async Task<IFormCollection?> ReadAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        if (!request.HasFormContentType)
        {
            return await SaysNothingAsync(request.BodyReader, context.RequestAborted) ? null : throw new RequestException(
                StatusCodes.Status415UnsupportedMediaType,
                $"The body {(string.IsNullOrEmpty(request.ContentType) ? "has no Content-Type" : $"is {request.ContentType}")}, but parameters " +
                "are read from a form or from the URL: send them with Content-Type: application/x-www-form-urlencoded.");
        }

        if (request.Headers.ContentEncoding.ToString() is var encoding && encoding is not ("" or "identity"))
        {
            throw new RequestException(StatusCodes.Status415UnsupportedMediaType, $"The Content-Encoding \"{encoding}\" is not supported for forms.");
        }

        RequestBody.ReserveForParsing(context, factor: 3); // the bytes, and their text in UTF-16
        try
        {
            return await request.ReadFormAsync(context.RequestAborted);
        }
        catch (InvalidDataException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"error parsing form values: {error.Message}");
        }
    }

    private static async Task<bool> SaysNothingAsync(PipeReader body, CancellationToken cancellationToken)
    {
        ReadResult read = await body.ReadAtLeastAsync(LongestNothingBytes + 1, cancellationToken);
        bool saysNothing = read.Buffer.Length <= LongestNothingBytes && Nothings.Contains(System.Text.Encoding.Latin1.GetString(read.Buffer).Trim());
        body.AdvanceTo(read.Buffer.End);
        return saysNothing;
    }
}
