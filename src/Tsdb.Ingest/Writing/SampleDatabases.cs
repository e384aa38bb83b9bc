using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.Writing;

/// <summary>Resolves the parameters <c>db</c> and <c>rp</c> in the protocols that have neither.</summary>
internal static class SampleDatabases
{
    /// <summary>Like <see cref="DatabaseResolver.FindForSamplesAsync"/>, but null if both names are absent: the series then keep their labels.</summary>
    /// <exception cref="MalformedMessageException">There is no default policy.</exception>
    public static async ValueTask<ResolvedDatabase?> ResolveSamplesAsync(
        this DatabaseResolver databases, string? name, string? policy, bool registers, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(name) && string.IsNullOrEmpty(policy))
        {
            return null;
        }

        return await databases.FindForSamplesAsync(name, policy, registers, cancellationToken).ConfigureAwait(false)
            ?? throw new MalformedMessageException("The database has no default retention policy: name one with the parameter rp.");
    }
}
