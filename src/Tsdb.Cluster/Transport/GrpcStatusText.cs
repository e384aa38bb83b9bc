using System.Text;

namespace Tsdb.Cluster.Transport;

/// <summary>Encodes the error message of a gRPC call.</summary>
/// <remarks>Source: https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md.</remarks>
internal static class GrpcStatusText
{
    public const string Header = "grpc-message";

    private const int MaxLength = 600; // clients accept 8 KiB of headers, and a character may take 9 bytes

    /// <summary>Escapes only what the protocol requires, since the JavaScript client does not decode escaped punctuation.</summary>
    public static string Encode(string message)
    {
        var encoded = new StringBuilder();
        message = message.Length > MaxLength ? message[..MaxLength] + "..." : message;
        foreach (Rune character in message.Trim().EnumerateRunes()) // HTTP/2 forbids blanks around a value
        {
            string text = character.ToString();
            encoded.Append(character.Value is >= ' ' and <= '~' and not '%' ? text : Uri.EscapeDataString(text));
        }

        return encoded.ToString();
    }
}
