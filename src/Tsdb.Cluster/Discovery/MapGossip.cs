using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Placement;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Discovery;

/// <summary>Spreads the shard map by gossip: members exchange map versions, and the one with the newer map sends it. Safe for concurrent use.</summary>
/// <remarks>
/// A member that has just started or received a newer map notifies 2 random members immediately. One round reaches about 80% of the cluster, so it is repeated
/// a few times in quick succession, which reaches all members well within 1 s. When idle, a member contacts only its successor in a ring. That delivers any
/// missed update with at most 2 active connections per member.
/// </remarks>
internal sealed class MapGossip : IDisposable
{
    private const int Fanout = 2;
    private const int Repetitions = 5;
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan BurstInterval = TimeSpan.FromMilliseconds(100);

    private readonly MemberNumber _self;
    private readonly LatestMap _latest;
    private readonly IMemberLink _link;
    private readonly Random _random;
    private readonly ITimer _timer;
    private readonly Lock _gate = new(); // guards _random and _repetitions
    private int _repetitions = Repetitions;

    /// <summary>Starts gossiping.</summary>
    /// <param name="self">This member.</param>
    /// <param name="latest">The latest map, which is announced to other members and replaced by newer ones.</param>
    /// <param name="link">Sends messages. Pass incoming ones to <see cref="Receive"/>.</param>
    /// <param name="time">The clock.</param>
    /// <param name="random">Selects the recipients.</param>
    /// <param name="log">The server log.</param>
    public MapGossip(MemberNumber self, LatestMap latest, IMemberLink link, TimeProvider time, Random random, ILogger log)
    {
        (_self, _latest, _link, _random) = (self, latest, link, random);
        _timer = time.CreateTimer(BackgroundLoop.OnTick("map_gossip", Announce, log), null, BurstInterval * random.NextDouble(), IdleInterval);
        latest.Changed += OnMapChanged;
    }

    /// <summary>Handles a gossip message.</summary>
    /// <exception cref="Tsdb.Model.Errors.CorruptionException">The map in the message is corrupt, or has a newer format.</exception>
    public void Receive(MemberNumber from, MessageKind kind, ReadOnlySpan<byte> body)
    {
        if (kind == MessageKind.ShardMap)
        {
            _latest.TryUpdate(ShardMapFormat.Read(body, $"a message from member {from.Value}"));
            return;
        }

        ShardMap known = _latest.Value;
        long theirs = BinaryPrimitives.ReadInt64LittleEndian(body);
        if (theirs < known.Version)
        {
            _link.Send(from, MessageKind.ShardMap, ShardMapFormat.Write(known));
        }
        else if (theirs > known.Version)
        {
            _link.Send(from, MessageKind.KnownVersion, VersionOf(known)); // the sender responds with its map
            ScheduleBurst();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _latest.Changed -= OnMapChanged;
        _timer.Dispose();
    }

    private static byte[] VersionOf(ShardMap map)
    {
        byte[] version = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(version, map.Version);
        return version;
    }

    // Contacts other members too, in case the response is lost.
    private void ScheduleBurst()
    {
        lock (_gate)
        {
            if (_repetitions == 0)
            {
                _repetitions = Repetitions;
                _timer.Change(BurstInterval, IdleInterval);
            }
        }
    }

    private void OnMapChanged()
    {
        lock (_gate)
        {
            _repetitions = Repetitions;
        }

        Announce();
    }

    private void Announce()
    {
        ShardMap map = _latest.Value;
        MemberNumber[] others = [.. map.Members.Select(member => member.Number).Where(number => number != _self)];
        int count = 1;
        lock (_gate)
        {
            if (_repetitions > 0)
            {
                _repetitions--;
                _random.Shuffle(others);
                count = Fanout;
                _timer.Change(BurstInterval, IdleInterval);
            }
            else
            {
                // The ring is ordered by member number.
                others = [.. others.OrderBy(other => other.Value < _self.Value).ThenBy(other => other.Value)];
                _timer.Change(IdleInterval, IdleInterval);
            }
        }

        foreach (MemberNumber recipient in others.Take(count))
        {
            _link.Send(recipient, MessageKind.KnownVersion, VersionOf(map));
        }
    }
}
