namespace Tsdb.Ingest.Otlp;

/// <summary>Turns names of attributes into names of labels, as Prometheus does.</summary>
internal static class AttributeNames
{
    /// <summary>
    /// Escapes an attribute name so that it needs no quotes in PromQL: <c>http.method</c> becomes <c>http_method</c>. Each invalid character becomes one
    /// <c>_</c>, and a name starting with a digit or a single <c>_</c> is prefixed with <c>key</c>.
    /// </summary>
    /// <returns>The label; <paramref name="name"/> itself if nothing in it changes.</returns>
    public static byte[] Escape(byte[] name)
    {
        if (name.Length > 0 && char.IsAsciiLetter((char)name[0]) && Array.TrueForAll(name, IsPlain))
        {
            return name;
        }

        var escaped = new List<byte>(name.Length + 4);
        foreach (byte b in name)
        {
            bool isPlain = IsPlain(b);
            if (isPlain || !IsContinuation(b))
            {
                escaped.Add(isPlain ? b : (byte)'_');
            }
        }

        if (escaped.Count > 0 && char.IsAsciiDigit((char)escaped[0]))
        {
            escaped.InsertRange(0, "key_"u8);
        }
        else if (escaped.Count > 0 && escaped[0] == '_' && (escaped.Count == 1 || escaped[1] != '_'))
        {
            escaped.InsertRange(0, "key"u8);
        }

        return [.. escaped];
    }

    private static bool IsPlain(byte b) => char.IsAsciiLetterOrDigit((char)b) || b == '_';

    // The second and later bytes of a character.
    private static bool IsContinuation(byte b) => (b & 0xC0) == 0x80;
}
