using System.Net;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Cluster.Consensus;

/// <summary>Stores this member's last Raft address, so that a sole voter can restart under a new one.</summary>
/// <remarks>
/// Voters are identified by address. When one of several moves, the leader removes its old address and adds the new one. A sole voter would wait for such a
/// leader forever.
/// </remarks>
internal sealed class OwnAddress(string folder, IFileSystem files)
{
    private readonly string _path = Path.Combine(folder, "address");

    /// <summary>Records this member's current address.</summary>
    /// <param name="memberAddress">The address, as <c>host:port</c>.</param>
    /// <param name="voters">The Raft configuration, which is updated if this member is the only voter.</param>
    /// <param name="cancellationToken">Cancels the I/O.</param>
    public async Task ChangeAsync(string memberAddress, IClusterConfigurationStorage<EndPoint> voters, CancellationToken cancellationToken)
    {
        string? former = files.TryReadText(_path);
        if (former == memberAddress)
        {
            return;
        }

        IClusterConfiguration<EndPoint> known = await voters.LoadConfigurationAsync(cancellationToken).ConfigureAwait(false);
        if (former is not null && known.Members.Count == 1 && known.Members.Contains(VoterAddress.Of(former)))
        {
            IClusterConfigurationStorage versions = voters;
            (_, long version) = await versions.LoadConfigurationAsync(cancellationToken).ConfigureAwait(false);
            IClusterConfiguration<EndPoint> moved = known.Remove(VoterAddress.Of(former)).Add(VoterAddress.Of(memberAddress));
            await voters.SaveConfigurationAsync(moved, version + 1, cancellationToken).ConfigureAwait(false);
        }

        files.Replace(_path, Text.UTF8.GetBytes(memberAddress));
    }
}
