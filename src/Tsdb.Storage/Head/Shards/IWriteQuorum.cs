using Tsdb.Model.Errors;

namespace Tsdb.Storage.Head.Shards;

/// <summary>The replicas that must persist a write before it is acknowledged. Thread-safe.</summary>
internal interface IWriteQuorum
{
    /// <summary>Throws if too few replicas are in sync to accept a write.</summary>
    /// <exception cref="UnavailableException">Too few replicas are in sync.</exception>
    void ThrowIfTooFew();

    /// <summary>Throws if too few replicas have disk space for samples.</summary>
    /// <exception cref="UnavailableException">Too many disks are full.</exception>
    void ThrowIfFull()
    {
    }

    /// <summary>Completes when the replicas have persisted all writes that are now durable locally.</summary>
    /// <exception cref="UnavailableException">Too few replicas are in sync.</exception>
    Task WaitAsync(CancellationToken cancellationToken);
}
