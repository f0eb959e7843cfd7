// Generated from src/crd by `npm run generate`. Change it there.
export const specDefaults = {
  "properties": {
    "size": {
      "default": 3
    },
    "image": {
      "default": {
        "pullPolicy": "IfNotPresent"
      },
      "properties": {
        "pullPolicy": {
          "default": "IfNotPresent"
        }
      }
    },
    "resources": {
      "default": {
        "requests": {
          "cpu": "100m",
          "memory": "256Mi"
        }
      }
    },
    "storage": {
      "default": {
        "size": "8Gi",
        "medium": "Disk",
        "updatePolicy": "InPlace",
        "retention": {
          "whenDeleted": "Retain",
          "whenScaled": "Delete",
          "whenReplaced": "Delete"
        }
      },
      "properties": {
        "size": {
          "default": "8Gi"
        },
        "medium": {
          "default": "Disk"
        },
        "updatePolicy": {
          "default": "InPlace"
        },
        "retention": {
          "default": {
            "whenDeleted": "Retain",
            "whenScaled": "Delete",
            "whenReplaced": "Delete"
          },
          "properties": {
            "whenDeleted": {
              "default": "Retain"
            },
            "whenScaled": {
              "default": "Delete"
            },
            "whenReplaced": {
              "default": "Delete"
            }
          }
        }
      }
    },
    "etcd": {
      "default": {
        "autoCompaction": {
          "mode": "Periodic",
          "period": "5m"
        }
      },
      "properties": {
        "autoCompaction": {
          "default": {
            "mode": "Periodic",
            "period": "5m"
          }
        }
      }
    },
    "integrity": {
      "default": {
        "checkAtBoot": true,
        "onCorruption": "Replace"
      },
      "properties": {
        "checkAtBoot": {
          "default": true
        },
        "onCorruption": {
          "default": "Replace"
        }
      }
    },
    "recovery": {
      "default": {
        "replaceAfter": "5m"
      },
      "properties": {
        "replaceAfter": {
          "default": "5m"
        },
        "quorumLoss": {
          "properties": {
            "policy": {
              "default": "Manual"
            },
            "after": {
              "default": "30m"
            }
          }
        }
      }
    },
    "rollout": {
      "default": {
        "paused": false,
        "onlyMember": "Replace",
        "snapshotBefore": "IfDestination"
      },
      "properties": {
        "paused": {
          "default": false
        },
        "onlyMember": {
          "default": "Replace"
        },
        "snapshotBefore": {
          "default": "IfDestination"
        }
      }
    },
    "tls": {
      "properties": {
        "client": {
          "default": {
            "requireCertificate": true,
            "issuer": {
              "type": "Operator"
            }
          },
          "properties": {
            "requireCertificate": {
              "default": true
            },
            "issuer": {
              "default": {
                "type": "Operator"
              },
              "properties": {
                "type": {
                  "default": "Operator"
                },
                "issuerRef": {
                  "properties": {
                    "kind": {
                      "default": "Issuer"
                    },
                    "group": {
                      "default": "cert-manager.io"
                    }
                  }
                }
              }
            },
            "trustedCAs": {
              "items": {
                "properties": {
                  "key": {
                    "default": "ca.crt"
                  }
                }
              }
            },
            "revocationListSecret": {
              "properties": {
                "key": {
                  "default": "ca.crl"
                }
              }
            }
          }
        },
        "peer": {
          "default": {},
          "properties": {
            "issuer": {
              "properties": {
                "type": {
                  "default": "Operator"
                },
                "issuerRef": {
                  "properties": {
                    "kind": {
                      "default": "Issuer"
                    },
                    "group": {
                      "default": "cert-manager.io"
                    }
                  }
                }
              }
            },
            "revocationListSecret": {
              "properties": {
                "key": {
                  "default": "ca.crl"
                }
              }
            }
          }
        }
      }
    },
    "auth": {
      "properties": {
        "rootPasswordSecret": {
          "properties": {
            "key": {
              "default": "password"
            }
          }
        },
        "users": {
          "items": {
            "properties": {
              "passwordSecret": {
                "properties": {
                  "key": {
                    "default": "password"
                  }
                }
              },
              "certificate": {
                "default": false
              }
            }
          }
        }
      }
    },
    "backup": {
      "properties": {
        "destination": {
          "properties": {
            "s3": {
              "properties": {
                "pathStyle": {
                  "default": false
                }
              }
            }
          }
        },
        "history": {
          "properties": {
            "interval": {
              "default": "2s"
            },
            "keep": {
              "default": "72h"
            }
          }
        }
      }
    },
    "bootstrap": {
      "properties": {
        "restore": {
          "properties": {
            "location": {
              "properties": {
                "destination": {
                  "properties": {
                    "s3": {
                      "properties": {
                        "pathStyle": {
                          "default": false
                        }
                      }
                    }
                  }
                }
              }
            }
          }
        }
      }
    },
    "standby": {
      "properties": {
        "source": {
          "default": "Endpoints"
        },
        "endpoints": {
          "properties": {
            "username": {
              "default": "root"
            },
            "passwordSecret": {
              "properties": {
                "key": {
                  "default": "password"
                }
              }
            }
          }
        }
      }
    },
    "disruptionBudget": {
      "default": "Managed"
    },
    "service": {
      "default": {
        "type": "ClusterIP"
      },
      "properties": {
        "type": {
          "default": "ClusterIP"
        }
      }
    },
    "deletionProtection": {
      "default": false
    },
    "paused": {
      "default": false
    }
  }
};
