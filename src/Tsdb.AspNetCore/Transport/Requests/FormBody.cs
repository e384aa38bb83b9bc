using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Reads a form body. Other non-empty bodies are rejected, because their parameters, such as a time range, would be silently ignored.</summary>
internal static class FormBody
{
    // Bodies that clients send when they have no parameters.
    private static readonly string[] EmptyBodies = ["", "{}", "null"];
    private const int MaxEmptyBodyBytes = 16; // including surrounding whitespace

    // Uploaded files become strings anyway, and the temporary directory may be read-only.
    private static readonly FormOptions InMemory = new() { MemoryBufferThreshold = int.MaxValue };

    /// <summary>Reads the form; null if the body is effectively empty.</summary>
    /// <exception cref="RequestException">The body is not a form.</exception>
    public static async Task<IFormCollection?> ReadAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        if (!request.HasFormContentType)
        {
            return await IsEmptyAsync(new ArrivingBody(context), context.RequestAborted) ? null : throw new RequestException(
                StatusCodes.Status415UnsupportedMediaType,
                $"The body {(string.IsNullOrEmpty(request.ContentType) ? "has no Content-Type" : $"is {request.ContentType}")}, but parameters " +
                "must be in the URL or in a form body with Content-Type: application/x-www-form-urlencoded.");
        }

        if (request.Headers.ContentEncoding.ToString() is var encoding && encoding is not ("" or "identity"))
        {
            throw new RequestException(StatusCodes.Status415UnsupportedMediaType, $"The Content-Encoding \"{encoding}\" is not supported for forms.");
        }

        try
        {
            IFormCollection form = context.Features.Get<IFormFeature>()?.Form ?? await ParseAsync(context);
            return form.Files.Count == 0 ? form : request.Form = await WithFilesAsFieldsAsync(form, context.RequestAborted);
        }
        catch (InvalidDataException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"error parsing form values: {error.Message}");
        }
    }

    // The framework's parser reads the request, so the bytes that have arrived stand in for its body meanwhile.
    private static async Task<IFormCollection> ParseAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        byte[] bytes = await RequestBody.ReadForParsingAsync(context, factor: 3); // the bytes, and their text in UTF-16
        (Stream body, IRequestBodyPipeFeature? pipe) = (request.Body, context.Features.Get<IRequestBodyPipeFeature>());
        request.Body = new MemoryStream(bytes);
        context.Features.Set<IRequestBodyPipeFeature>(new ArrivedBody(PipeReader.Create(new ReadOnlySequence<byte>(bytes))));
        try
        {
            return await (request.ContentType?.StartsWith("multipart/", StringComparison.OrdinalIgnoreCase) == true
                ? request.ReadFormAsync(InMemory, context.RequestAborted)
                : request.ReadFormAsync(context.RequestAborted));
        }
        finally
        {
            request.Body = body;
            context.Features.Set(pipe);
        }
    }

    // A parameter may be uploaded as a file, as by curl -F q=@queries.txt.
    private static async Task<IFormCollection> WithFilesAsFieldsAsync(IFormCollection form, CancellationToken cancellationToken)
    {
        var fields = new Dictionary<string, StringValues>(form, StringComparer.OrdinalIgnoreCase);
        foreach (IFormFile file in form.Files)
        {
            using var text = new StreamReader(file.OpenReadStream());
            fields[file.Name] = StringValues.Concat(fields.GetValueOrDefault(file.Name), await text.ReadToEndAsync(cancellationToken));
        }

        return new FormCollection(fields);
    }

    private static async Task<bool> IsEmptyAsync(PipeReader body, CancellationToken cancellationToken)
    {
        ReadResult read = await body.ReadAtLeastAsync(MaxEmptyBodyBytes + 1, cancellationToken);
        bool isEmpty = read.Buffer.Length <= MaxEmptyBodyBytes && EmptyBodies.Contains(System.Text.Encoding.Latin1.GetString(read.Buffer).Trim());
        body.AdvanceTo(read.Buffer.End);
        return isEmpty;
    }

    private sealed record ArrivedBody(PipeReader Reader) : IRequestBodyPipeFeature;
}
