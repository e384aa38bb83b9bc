namespace Tsdb.AspNetCore.Transport;

/// <summary>Asks whether a large response may start. Only the response of a query has an <see cref="IResponseAdmission"/>.</summary>
internal static class ResponseAdmission
{
    /// <summary>A smaller response fits the buffer of a connection and the first window of an HTTP/2 stream, so its query does not wait.</summary>
    public const int MinBytes = 64_000;

    /// <summary>Admits a response, or throws. Call it before the first byte is written.</summary>
    /// <param name="context">The request.</param>
    /// <param name="bytes">The size of the response, or of the part that is written first.</param>
    public static void Admit(HttpContext context, long bytes)
    {
        if (bytes >= MinBytes)
        {
            context.Features.Get<IResponseAdmission>()?.Admit(bytes);
        }
    }
}

/// <summary>The feature of a request whose large response may be rejected.</summary>
internal interface IResponseAdmission
{
    /// <summary>Admits a response whose first part has this size, or throws.</summary>
    void Admit(long bytes);
}
