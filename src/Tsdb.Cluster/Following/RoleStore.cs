using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Following;

/// <summary>Holds a node's <see cref="NodeRole"/>, and makes each change durable before it takes effect. Safe for concurrent use.</summary>
/// <param name="directory">The cluster directory.</param>
/// <param name="files">The file system.</param>
internal sealed class RoleStore(ClusterDirectory directory, IFileSystem files)
{
    private readonly Lock _gate = new();
    private volatile NodeRole? _role;

    /// <summary>Raised after each change.</summary>
    public event Action<NodeRole>? Changed;

    /// <summary>Frees some disk space, and returns false if it cannot.</summary>
    public Func<bool> TryMakeRoom { private get; set; } = () => false;

    /// <summary>The role; null until it is set.</summary>
    public NodeRole? Current => _role;

    /// <summary>The role.</summary>
    /// <exception cref="UnavailableException">It is not set yet.</exception>
    public NodeRole Value => _role ?? throw new UnavailableException("The database is not open yet.", TimeSpan.FromSeconds(1));

    /// <summary>Reads the role of the previous run; null if there was none.</summary>
    /// <exception cref="DataFolderException">The file is corrupt.</exception>
    public NodeRole? ReadStored() => NodeRole.TryRead(directory);

    /// <summary>Changes the role.</summary>
    /// <exception cref="IOException">The write failed; the role is unchanged.</exception>
    public void Change(Func<NodeRole, NodeRole> change)
    {
        lock (_gate)
        {
            Set(change(Value));
        }
    }

    /// <summary>Replaces the role.</summary>
    /// <exception cref="IOException">The write failed; the role is unchanged.</exception>
    public void Set(NodeRole role)
    {
        lock (_gate)
        {
            if (!files.DirectoryExists(directory.Path)) // a write would recreate it, possibly on another file system
            {
                throw new IOException($"{directory.Path} no longer exists.");
            }

            Write(role);
            _role = role;
            Changed?.Invoke(role);
        }
    }

    private void Write(NodeRole role)
    {
        try
        {
            role.Write(directory);
        }
        catch (IOException failure) when (files.IsDiskFull(failure) && TryMakeRoom())
        {
            Write(role);
        }
    }
}
