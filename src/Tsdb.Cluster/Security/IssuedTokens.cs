using System.Globalization;
using System.Security.Cryptography;
using Tsdb.Storage.StateFiles;

namespace Tsdb.Cluster.Security;

/// <summary>The join tokens that this node has issued. Each admits one node and is valid for 1 h. Only hashes are stored. Safe for concurrent use.</summary>
/// <remarks>The file has one line per token (docs/formats/cluster.md#cluster-directory). A corrupt file admits no node.</remarks>
internal sealed class IssuedTokens(ClusterDirectory folder, TimeProvider time)
{
    private const string FileName = "tokens";
    private const string Open = "open";
    private const string Used = "used";

    private static readonly TimeSpan Validity = TimeSpan.FromHours(1);
    // For this long after its expiry, a token is reported as expired rather than unknown.
    private static readonly TimeSpan RetentionAfterExpiry = TimeSpan.FromDays(7);

    private readonly Lock _gate = new(); // held while the file is read and written

    /// <summary>Creates the secret of a new join token.</summary>
    public byte[] Issue()
    {
        byte[] secret = RandomNumberGenerator.GetBytes(JoinToken.PartBytes);
        lock (_gate)
        {
            Write([.. Read(), new Entry(HashOf(secret), time.GetUtcNow() + Validity, Open)]);
        }

        return secret;
    }

    /// <summary>Validates a token's secret, and marks it as used.</summary>
    /// <param name="secret">The secret.</param>
    /// <param name="nonce">Lets the same node use the token again, in case it crashes before it has stored its certificate; empty for none.</param>
    /// <returns>Null on success; otherwise the reason for the rejection, in a sentence.</returns>
    public string? Redeem(byte[] secret, string nonce = "")
    {
        string hash = HashOf(secret);
        string used = nonce.Length == 0 ? Used : $"{Used}:{HashOf(System.Text.Encoding.UTF8.GetBytes(nonce))}";
        lock (_gate)
        {
            Entry[] entries = Read();
            if (Array.Find(entries, entry => entry.Hash == hash) is not { } found)
            {
                return "The token is unknown: this node did not issue it, or it expired over 7 days ago.";
            }

            if (found.State != Open && (nonce.Length == 0 || found.State != used))
            {
                return "The token was already used; each admits one node.";
            }

            if (found.Expires <= time.GetUtcNow())
            {
                return $"The token expired at {found.Expires:yyyy-MM-dd HH:mm:ss} UTC; each is valid for 1 h.";
            }

            Write([.. entries.Where(entry => entry != found), found with { State = used }]);
            return null;
        }
    }

    private static string HashOf(byte[] secret) => Convert.ToHexStringLower(SHA256.HashData(secret));

    private Entry[] Read() =>
    [
        .. from line in (folder.IsIntact(StateFileTable.JoinTokens) ? folder.TryRead(FileName) ?? "" : "").Split('\n')
           let parts = line.Split(' ')
           where parts.Length == 3
           where DateTimeOffset.TryParse(parts[1], CultureInfo.InvariantCulture, out _)
           select new Entry(parts[0], DateTimeOffset.Parse(parts[1], CultureInfo.InvariantCulture), parts[2]),
    ];

    private void Write(IEnumerable<Entry> entries)
    {
        DateTimeOffset cutoff = time.GetUtcNow() - RetentionAfterExpiry;
        IEnumerable<string> lines = entries.Where(entry => entry.Expires > cutoff).Select(entry => $"{entry.Hash} {entry.Expires:O} {entry.State}\n");
        folder.Write(FileName, string.Concat(lines));
    }

    private sealed record Entry(string Hash, DateTimeOffset Expires, string State);
}
