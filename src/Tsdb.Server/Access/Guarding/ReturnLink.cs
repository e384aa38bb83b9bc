using System.Buffers.Text;
using System.IO.Compression;
using System.Security.Cryptography;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Stores the URL that a browser requested while it signs in at the identity provider.</summary>
/// <remarks>
/// In OpenID Connect's <c>state</c> the URL would be encrypted and a third longer, and nginx rejects response headers above 4 KiB. So it is stored, compressed,
/// in a cookie. Each cookie is scoped to its own path, so tabs do not overwrite each other and a request carries only one.
/// </remarks>
internal static class ReturnLink
{
    /// <summary>The route that a browser visits after it has signed in.</summary>
    public const string Route = "/login/return/{id}";

    private const string CookieName = "tsdb_return";
    private const int MaxCookieLength = 4000; // browsers drop larger ones
    private const int MaxLinkBytes = 32 << 10;

    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(15); // matches the lifetime of a sign-in attempt

    /// <summary>Stores a link in the browser, and returns the path that redirects to it.</summary>
    public static string Save(HttpContext context, string pathAndQuery)
    {
        string path = context.Request.PathBase + Route.Replace("{id}", RandomNumberGenerator.GetHexString(8, lowercase: true), StringComparison.Ordinal);
        byte[] link = System.Text.Encoding.UTF8.GetBytes(pathAndQuery);
        byte[] packed = new byte[Base64Url.GetMaxDecodedLength(MaxCookieLength)];
        if (BrotliEncoder.TryCompress(link, packed, out int length, quality: 5, window: 16))
        {
            context.Response.Cookies.Append(CookieName, Base64Url.EncodeToString(packed.AsSpan(0, length)), new CookieOptions
            {
                Path = path,
                MaxAge = Lifetime,
                HttpOnly = true,
                Secure = context.Request.IsHttps,
                SameSite = SameSiteMode.Lax,
            });
        }

        return path;
    }

    /// <summary>Redirects to the stored link; to the start page if there is none.</summary>
    public static Task RedirectAsync(HttpContext context)
    {
        string cookie = context.Request.Cookies[CookieName] ?? "";
        byte[] bytes = new byte[MaxLinkBytes];
        string link = Base64Url.IsValid(cookie) && BrotliDecoder.TryDecompress(Base64Url.DecodeFromChars(cookie), bytes, out int length)
            ? System.Text.Encoding.UTF8.GetString(bytes, 0, length)
            : "";

        // Browsers ignore tabs and line breaks in a URL, and interpret 2 leading slashes or backslashes as another host.
        context.Response.Redirect($"{context.Request.PathBase}/{(link.AsSpan().ContainsAnyExceptInRange('!', '~') ? "" : link.TrimStart('/', '\\'))}");
        context.Response.Cookies.Delete(CookieName, new CookieOptions { Path = context.Request.PathBase + context.Request.Path });
        return Task.CompletedTask;
    }
}
