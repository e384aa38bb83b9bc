using System.Net;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.Membership;

namespace Tsdb.Cluster.Consensus;

/// <summary>The Raft configuration as DotNext sees it: until it includes this member, it also includes every other member.</summary>
/// <remarks>
/// Raft needs a joiner's vote from the moment that its addition is committed, which it learns only from a later leader. DotNext denies the vote to a
/// candidate outside the local configuration, so that leader could never be elected. The added entries count in no quorum, because a member outside its
/// own configuration is never a candidate.
/// </remarks>
internal sealed class JoinerConfiguration : IClusterConfigurationStorage<EndPoint>
{
    private readonly IClusterConfigurationStorage<EndPoint> _stored;
    private readonly EndPoint _self;
    private readonly Func<IEnumerable<string>> _members;

    /// <summary>Wraps a stored configuration, which the caller keeps owning.</summary>
    public JoinerConfiguration(IClusterConfigurationStorage<EndPoint> stored, EndPoint self, Func<IEnumerable<string>> members)
    {
        (_stored, _self, _members) = (stored, self, members);
        stored.ConfigurationChanged += PublishAsync;
    }

    public event Func<IClusterConfiguration<EndPoint>, CancellationToken, ValueTask>? ConfigurationChanged;

    public async ValueTask<IClusterConfiguration<EndPoint>> LoadConfigurationAsync(CancellationToken token = default) =>
        Extend(await _stored.LoadConfigurationAsync(token).ConfigureAwait(false));

    public ValueTask<bool> SaveConfigurationAsync<TConfiguration>(TConfiguration configuration, long configurationVersion, CancellationToken token = default)
        where TConfiguration : IDataTransferObject => _stored.SaveConfigurationAsync(configuration, configurationVersion, token);

    public void Dispose() => _stored.ConfigurationChanged -= PublishAsync;

    ValueTask<(IDataTransferObject Configuration, long Version)> IClusterConfigurationStorage.LoadConfigurationAsync(CancellationToken token) =>
        ((IClusterConfigurationStorage)_stored).LoadConfigurationAsync(token);

    private ValueTask PublishAsync(IClusterConfiguration<EndPoint> stored, CancellationToken token) =>
        ConfigurationChanged?.Invoke(Extend(stored), token) ?? ValueTask.CompletedTask;

    private IClusterConfiguration<EndPoint> Extend(IClusterConfiguration<EndPoint> stored) => stored.Members.Contains(_self)
        ? stored
        : _members().Select(VoterAddress.Of).Except([_self]).Aggregate(stored, (all, other) => all.Add(other));
}
