using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Access.Registering;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Decides who may create the first access token without credentials. Safe for concurrent use.</summary>
/// <remarks>
/// The caller must send the <see cref="BootstrapSecret"/>, to prove that it can read the data directory. Being local proves nothing: so is every other account
/// of the machine, and a proxy can make any request look local.
/// </remarks>
internal sealed class FirstTokenGuard(BootstrapSecretFile secret)
{
    /// <summary>Checks that a request may create the first token.</summary>
    /// <exception cref="RequestException">The request lacks the bootstrap secret.</exception>
    public void Authorize(HttpContext context)
    {
        string sent = context.Request.Headers[BootstrapSecret.Header].ToString().Trim();
        if (CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(sent.AsSpan()), MemoryMarshal.AsBytes(secret.ReadOrCreate().AsSpan())))
        {
            return;
        }

        // Only a caller on this machine could read the file, so no other learns its path.
        bool isLocal = LocalRequests.WhyNotLocal(context) is null;
        if (isLocal)
        {
            string path = Uri.EscapeDataString(secret.FullPath);
            context.Response.OnStarting(() => Task.FromResult(context.Response.Headers[BootstrapSecret.PathHeader] = path));
        }

        string file = isLocal ? secret.FullPath : $"{BootstrapSecret.FileName} in the data directory";
        throw new RequestException(StatusCodes.Status403Forbidden, sent.Length > 0
            ? $"The bootstrap secret is wrong. It is the content of the file {file}."
            : $"The first token needs the bootstrap secret. Run tsdb token create on the server's machine, as a user who can read the file {file}, or send " +
                $"that file's content in the header {BootstrapSecret.Header}.");
    }
}
